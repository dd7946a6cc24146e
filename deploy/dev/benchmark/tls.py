"""Lets a node reach the benchmark's servers as it reaches WeChat: by name, over TLS, with the system's CA file."""

import ssl
import subprocess
from pathlib import Path

HOST = "upstream.test"
SYSTEM_CAS = Path("/etc/ssl/certs/ca-certificates.crt")
SYSTEM_HOSTS = Path("/etc/hosts")


class Identity:
    """A certificate for HOST, and copies of the system's files that trust it and resolve that name to loopback."""

    def __init__(self, folder: Path) -> None:
        self.certificate = folder / "upstream.pem"
        self.key = folder / "upstream.key"
        self.cas = folder / "cas.pem"
        self.hosts = folder / "hosts"

        request = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", f"/CN={HOST}"]
        request += ["-addext", f"subjectAltName=DNS:{HOST}", "-keyout", str(self.key), "-out", str(self.certificate)]
        subprocess.run(["openssl", *request], check=True, capture_output=True)
        self.cas.write_bytes(SYSTEM_CAS.read_bytes() + self.certificate.read_bytes())
        self.hosts.write_text(f"127.0.0.1 localhost {HOST}\n")

    def nginx_settings(self) -> str:
        return f"ssl_certificate {self.certificate}; ssl_certificate_key {self.key}; ssl_protocols TLSv1.3;"

    def server_context(self) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.key)
        return context

    def trusted_by(self, command: list[str | Path]) -> list[str | Path]:
        """Returns a command that runs `command` with our copies, in a mount namespace of its own."""
        script = f'mount --bind "$1" {SYSTEM_CAS} && mount --bind "$2" {SYSTEM_HOSTS} && shift 2 && exec "$@"'
        return ["unshare", "--map-root-user", "--mount", "sh", "-c", script, "sh", self.cas, self.hosts, *command]


def url(port: int) -> str:
    return f"https://{HOST}:{port}"
