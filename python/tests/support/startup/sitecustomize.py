"""Python imports this as it starts, if the folder is on PYTHONPATH.

The frameworks create millions of lasting objects. Scanning them for garbage, while they are imported and again at the
exit, takes a third of the time of a short program.
"""

import atexit
import gc

gc.set_threshold(50_000)
atexit.register(gc.freeze)
