"""The application of Anthropic's SDK with OpenLIT, which needs an earlier version of that SDK."""

import runpy

from shop import OPTIONS

OPTIONS.append("openlit")
runpy.run_module("with_anthropic_sdk")
