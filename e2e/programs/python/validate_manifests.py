"""Checks the objects in a JSON file against Kubernetes' schemas. Custom resources are skipped."""
import json
import sys

import kubernetes_validate

with open(sys.argv[1], encoding="utf-8") as file:
    for manifest in json.load(file):
        if manifest["kind"] != "PodMonitor":
            kubernetes_validate.validate(manifest, "1.30", strict=True)
