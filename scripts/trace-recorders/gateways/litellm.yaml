model_list:
  - model_name: support
    litellm_params: { model: openai/gpt-4.1 }
  - model_name: spare
    litellm_params: { model: openai/gpt-4.1-mini }
router_settings:
  fallbacks: [{ support: [spare] }]
  num_retries: 0
  disable_cooldowns: true
litellm_settings:
  callbacks: [otel]
general_settings:
  master_key: os.environ/OPENAI_API_KEY
