"""edit_engine.py SOURCE COPY: a harmless edit of engine/store/message_store.cpp.

Every put and every start takes a little longer, so all later events have other times and numbers, and draw other
latencies. explore.py replays what the unedited drydock has found with one that is built from the copy.
"""

import re
import sys
from pathlib import Path

PAUSE = "  [[maybe_unused]] Result<void> paused = co_await sleep_for(context_.clock, Duration::us(7));\n"

source, copy = map(Path, sys.argv[1:])
text, edits = re.subn(r"MessageStore::(append|load)\(.*\{\n", lambda head: head[0] + PAUSE, source.read_text())
if edits != 2:
    sys.exit(f"{source}: MessageStore::append or load is not there; let {__file__} edit something else")
copy.write_text(text)
