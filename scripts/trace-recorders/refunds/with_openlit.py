"""The application of Anthropic's SDK, or with the option `openai` that of OpenAI's, with OpenLIT."""

import runpy

from shop import OPTIONS

OPTIONS.append("openlit")
runpy.run_module("with_openai_sdk" if "openai" in OPTIONS else "with_anthropic_sdk")
