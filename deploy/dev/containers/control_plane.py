"""A Kubernetes control plane of plain local processes. It has no kubelet, so pods are placed but never run."""
import json
import secrets
import socket
import subprocess
import time


def wait_until(condition, description):
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"timed out waiting until {description}")
        time.sleep(0.5)


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


class ControlPlane:
    """Keeps its data and logs in `folder`, which must not exist yet."""

    def __init__(self, folder):
        folder.mkdir(mode=0o700, parents=True)
        self.folder = folder
        self.kubeconfig = f"--kubeconfig={folder}/kubeconfig"
        self.processes = []

    def start(self):
        etcd = f"http://127.0.0.1:{free_port()}"
        self.spawn(
            "etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
            "--listen-peer-urls=http://127.0.0.1:0",
        )
        self.start_api_server(etcd)

        options = [self.kubeconfig, "--leader-elect=false", "--secure-port=0"]
        # The node lifecycle controller would notice that the machines do not exist.
        self.spawn("kube-controller-manager", *options, "--controllers=*,-nodelifecycle")
        self.spawn("kube-scheduler", *options)
        wait_until(lambda: self.get("serviceaccounts"), f"the controllers run; see the logs in {self.folder}")

    def stop(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def kubectl(self, *arguments, **options):
        return subprocess.check_output(["kubectl", self.kubeconfig, *arguments], text=True, **options)

    def get(self, kind):
        """Returns all objects of a kind, by name."""
        items = json.loads(self.kubectl("get", kind, "--output=json"))["items"]
        return {item["metadata"]["name"]: item for item in items}

    def start_api_server(self, etcd):
        port = free_port()
        token = secrets.token_hex()
        (self.folder / "tokens.csv").write_text(f"{token},admin,admin\n")
        subprocess.run(["openssl", "genrsa", "-out", self.folder / "accounts.key"], check=True)
        self.spawn(
            "kube-apiserver", f"--etcd-servers={etcd}", f"--secure-port={port}", "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/16", "--cert-dir=.", "--token-auth-file=tokens.csv",
            "--service-account-issuer=test", "--service-account-key-file=accounts.key",
            "--service-account-signing-key-file=accounts.key", "--disable-admission-plugins=TaintNodesByCondition",
        )

        url = f"https://127.0.0.1:{port}"
        self.kubectl("config", "set-cluster", "test", f"--server={url}", "--insecure-skip-tls-verify")
        self.kubectl("config", "set-credentials", "admin", f"--token={token}")
        self.kubectl("config", "set-context", "test", "--cluster=test", "--user=admin")
        self.kubectl("config", "use-context", "test")
        wait_until(self.is_ready, f"the API server is ready; see the logs in {self.folder}")

    def is_ready(self):
        return subprocess.run(["kubectl", self.kubeconfig, "get", "--raw=/readyz"], capture_output=True).returncode == 0

    def spawn(self, program, *arguments):
        with open(self.folder / f"{program}.log", "w") as log:
            self.processes.append(subprocess.Popen([program, *arguments], cwd=self.folder, stdout=log, stderr=log))
