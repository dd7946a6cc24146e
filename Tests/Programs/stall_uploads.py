#!/usr/bin/env -S python3 -u
"""Pauses 19 MB uploads before their last byte: stall_uploads.py ADDRESS KEY NODE_PID COUNT SECONDS

Prints the size of the node's temporary files during the pause, and then the number of uploads that succeeded.
"""

import glob
import http.client
import os
import sys
import time

address, key, node, count, seconds = sys.argv[1:]
uploads = [http.client.HTTPConnection(address) for _ in range(int(count))]
for upload in uploads:
    upload.putrequest("POST", f"/cgi-bin/media/upload?access_token={key}")
    upload.putheader("Content-Length", (19 << 20) + 1)
    upload.endheaders(bytes(19 << 20))
time.sleep(int(seconds))
files = [file for file in glob.glob(f"/proc/{node}/fd/*") if os.path.isfile(file)]
print(sum(os.stat(file).st_size for file in files if os.stat(file).st_nlink == 0))
for upload in uploads:
    upload.send(b"x")
print(sum(upload.getresponse().read() == b"{}" for upload in uploads))
