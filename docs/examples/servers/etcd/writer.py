"""Writes up to five new keys a second to the members of etcd in turn, and prints the acknowledged ones."""

import base64
import http.client
import itertools
import json
import time

members = [http.client.HTTPConnection(f"etcd-{number}", 2379, timeout=1) for number in (1, 2, 3)]

for number, member in enumerate(itertools.cycle(members), start=1):
    key = f"key-{number}"
    try:
        member.request("POST", "/v3/kv/put", json.dumps({"key": base64.b64encode(key.encode()).decode()}))
        response = member.getresponse()
        body = response.read().decode()
        print(f"acknowledged {key}" if response.status == 200 else f"failed {key} on {member.host}: {body}")
    except (OSError, http.client.HTTPException) as error:
        print(f"failed {key} on {member.host}: {error}")
        member.close()  # The next request opens a new connection.
    time.sleep(0.2)
