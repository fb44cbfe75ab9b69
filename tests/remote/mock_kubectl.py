"""A kubectl without a cluster. `create` runs the Job's containers at once, as processes.

It keeps its Jobs in the directory $MOCK. The file script.json there can have these keys:

    reject    the message with which `create` fails
    lose      for a shard's number, how many of its attempts fail
    programs  for a shard's number, another program to run
    pending   if true, the pods never start, because their image is missing
    outages   the numbers of the `get` calls that fail, from 1
    refusals  the numbers of the `create` calls that fail
"""

import json
import os
import sys
from pathlib import Path

from shard_checks import DRYDOCK, run_container

FOLDER = Path(os.environ["MOCK"])
SCRIPT = json.loads((FOLDER / "script.json").read_text())
JOBS = [json.loads(file.read_text()) for file in sorted(FOLDER.glob("job-*.json"))]


def shards_of(job):
    return job["metadata"]["annotations"]["drydock/shards"].split(",")


def create():
    if "reject" in SCRIPT:
        sys.exit(SCRIPT["reject"])
    if (FOLDER / "calls").read_text().count(" create ") in SCRIPT.get("refusals", ()):
        sys.exit("the server is restarting")
    job = json.load(sys.stdin)
    container, = job["spec"]["template"]["spec"]["containers"]
    failed = False
    for index in range(0 if SCRIPT.get("pending") else job["spec"]["completions"]):
        shard = shards_of(job)[index]
        lost = sum(shard in shards_of(earlier) for earlier in JOBS) < SCRIPT.get("lose", {}).get(shard, 0)
        failed |= lost or 0 != run_container(container, {"JOB_COMPLETION_INDEX": str(index), "HOME": "/"},
                                             SCRIPT.get("programs", {}).get(shard, DRYDOCK))
    if not SCRIPT.get("pending"):
        job["status"] = {"conditions": [{"type": "Failed" if failed else "Complete", "status": "True"}]}
    (FOLDER / f"job-{len(JOBS):02}.json").write_text(json.dumps(job))
    print(f"job.batch/{job['metadata']['generateName']}{len(JOBS)}")


def get():
    if (FOLDER / "calls").read_text().count(" get ") in SCRIPT.get("outages", ()):
        sys.exit("the server is unreachable")
    items = [job for job in JOBS
             if "--selector=drydock/work=" + job["metadata"]["labels"]["drydock/work"] in sys.argv]
    if items and SCRIPT.get("pending"):
        items.append({"kind": "Pod", "status": {
            "phase": "Pending", "containerStatuses": [{"state": {"waiting": {"reason": "ErrImagePull"}}}]}})
    print("Warning: this line is not part of the answer", file=sys.stderr)
    print(json.dumps({"items": items}))


with open(FOLDER / "calls", "a") as calls:
    print("kubectl", *sys.argv[1:], file=calls)
if "create" in sys.argv:
    create()
else:
    get()
