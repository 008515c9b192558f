"""A home router's port mapping service, for scripts/natlab: router.py upnp|pmp LAN_IP WAN_IP."""

import re
import socket
import struct
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

MODE, LAN, WAN = sys.argv[1:]
DEVICE = "urn:schemas-upnp-org:device:WANConnectionDevice:1"
SERVICE = "urn:schemas-upnp-org:service:WANIPConnection:1"
HTTP_PORT = 5000

mappings: dict[tuple[str, int], str] = {}


def forward(protocol: str, port: int, target: str | None) -> None:
    """Forward an external port to HOST:PORT, or stop forwarding it."""
    mappings.pop((protocol, port), None)
    if target:
        mappings[protocol, port] = target
    rules = ["flush chain ip home mapped"]
    for (name, number), to in mappings.items():
        rules.append(f"add rule ip home mapped iifname wan0 {name} dport {number} dnat to {to}")
    subprocess.run(["nft", "-f", "-"], input="\n".join(rules), text=True, check=True)


def serve_pmp(sock: socket.socket) -> None:
    """Answer NAT-PMP requests (RFC 6886)."""
    sock.bind((LAN, 5351))
    print("ready", flush=True)
    while True:
        request, client = sock.recvfrom(64)
        opcode = request[1]
        header = struct.pack("!BBHI", 0, 128 + opcode, 0, 1)
        if opcode == 0:
            sock.sendto(header + socket.inet_aton(WAN), client)
            continue
        inner, outer, lifetime = struct.unpack("!HHI", request[4:12])
        outer = outer or inner
        forward("udp" if opcode == 1 else "tcp", outer, f"{client[0]}:{inner}" if lifetime else None)
        sock.sendto(header + struct.pack("!HHI", inner, outer, lifetime), client)


class Gateway(BaseHTTPRequestHandler):
    """The description and the control endpoint of a UPnP gateway."""

    def reply(self, xml: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/xml")
        self.end_headers()
        self.wfile.write(xml.encode())

    def do_GET(self) -> None:
        self.reply(
            f'<root xmlns="urn:schemas-upnp-org:device-1-0"><device><deviceType>{DEVICE}</deviceType>'
            f"<serviceList><service><serviceType>{SERVICE}</serviceType><controlURL>/control</controlURL>"
            "</service></serviceList></device></root>"
        )

    def do_POST(self) -> None:
        action = self.headers["SOAPACTION"].strip('"').split("#")[1]
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        args = dict(re.findall(r"<New(\w+)>([^<]*)", body))
        if action in ("AddPortMapping", "DeletePortMapping"):
            target = f"{args['InternalClient']}:{args['InternalPort']}" if action == "AddPortMapping" else None
            forward(args["Protocol"].lower(), int(args["ExternalPort"]), target)
        self.reply(
            '<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>'
            f'<u:{action}Response xmlns:u="{SERVICE}"><NewExternalIPAddress>{WAN}</NewExternalIPAddress>'
            f"</u:{action}Response></s:Body></s:Envelope>"
        )


def serve_upnp(sock: socket.socket) -> None:
    """Answer SSDP searches, and serve the gateway."""
    threading.Thread(target=HTTPServer((LAN, HTTP_PORT), Gateway).serve_forever, daemon=True).start()
    sock.bind(("", 1900))
    group = socket.inet_aton("239.255.255.250") + socket.inet_aton(LAN)
    sock.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
    print("ready", flush=True)
    found = f"HTTP/1.1 200 OK\r\nST: {DEVICE}\r\nUSN: uuid:lab::{DEVICE}\r\nLOCATION: http://{LAN}:{HTTP_PORT}/\r\n\r\n"
    while True:
        search, client = sock.recvfrom(2048)
        if DEVICE.encode() in search:
            sock.sendto(found.encode(), client)


if __name__ == "__main__":
    {"pmp": serve_pmp, "upnp": serve_upnp}[MODE](socket.socket(socket.AF_INET, socket.SOCK_DGRAM))
