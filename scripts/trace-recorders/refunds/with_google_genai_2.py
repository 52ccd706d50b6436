"""The application of Google's GenAI SDK for OpenTelemetry's instrumentation, which does nothing with version 3."""

import runpy

runpy.run_module("with_google_genai")
