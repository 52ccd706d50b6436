"""The application of OpenAI's SDK with Langtrace."""

import runpy

from shop import OPTIONS

OPTIONS.append("langtrace")
runpy.run_module("with_openai_sdk")
