"""Gives a running MLflow server the endpoint `support`, with a model to fall back on."""

import os
import sys

from mlflow.entities import FallbackConfig, FallbackStrategy, GatewayEndpointModelConfig, GatewayModelLinkageType
from mlflow.tracking import MlflowClient

store = MlflowClient(sys.argv[1])._tracking_client.store
secret = store.create_gateway_secret(
    "stand-in", {"api_key": os.environ["OPENAI_API_KEY"]}, "openai", {"api_base": os.environ["OPENAI_BASE_URL"]}
)
first, spare = (
    store.create_gateway_model_definition(model, secret.secret_id, "openai", model).model_definition_id
    for model in ("gpt-4.1", "gpt-4.1-mini")
)
store.create_gateway_endpoint(
    "support",
    [
        GatewayEndpointModelConfig(first, GatewayModelLinkageType.PRIMARY),
        GatewayEndpointModelConfig(spare, GatewayModelLinkageType.FALLBACK, fallback_order=1),
    ],
    fallback_config=FallbackConfig(FallbackStrategy.SEQUENTIAL),
)
