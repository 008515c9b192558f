"""Runs verify.py many times in one process: a line of arguments in, a line of results out, both as JSON."""

import contextlib
import importlib
import io
import json
import sys
import traceback

sys.path.insert(0, sys.argv[1])
verify = importlib.import_module("verify")

for line in sys.stdin:
    sys.argv = ["verify.py", *json.loads(line)]
    out = io.TextIOWrapper(io.BytesIO(), encoding="utf-8")
    err = io.StringIO()
    with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
        try:
            code = verify.main()
        except SystemExit as stop:
            code = stop.code
        except Exception:  # noqa: BLE001 - the test reports the traceback
            code = 1
            traceback.print_exc()
    out.seek(0)
    print(json.dumps({"code": code, "out": out.read(), "err": err.getvalue()}), flush=True)
