"""Applies deploy/kubernetes to a small cluster, and checks what the controllers and the scheduler make of it."""
import unittest
from pathlib import Path

from control_plane import ControlPlane, wait_until


class KubernetesTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = ControlPlane(Path(".build/control-plane/manifests").resolve())
        cls.addClassCleanup(cluster.stop)
        cluster.start()
        cluster.kubectl("create", "--filename=deploy/dev/containers/small-cluster.yaml")
        cluster.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")

        # This rejects unknown fields, deprecated APIs, and pods that the strictest security standard forbids.
        cluster.kubectl("apply", "--warnings-as-errors", "--kustomize=deploy/kubernetes")
        wait_until(lambda: "wxkeeper-2" in cluster.get("pods"), "the pods exist")

    def machine_of(self, pod):
        def machine():
            return self.cluster.get("pods")[pod]["spec"].get("nodeName")

        wait_until(machine, f"{pod} is scheduled")
        return machine()

    def test_three_pods_are_spread_over_two_workers(self):
        machines = {self.machine_of(f"wxkeeper-{index}") for index in range(3)}

        self.assertEqual(machines, {"small-worker", "large-worker"})

    def test_a_claim_is_large_enough_for_a_cloud_disk(self):
        claim = self.cluster.get("persistentvolumeclaims")["state-wxkeeper-0"]["spec"]
        gibibytes = int(claim["resources"]["requests"]["storage"].removesuffix("Gi"))

        self.assertGreaterEqual(gibibytes, 20)

    def test_a_pod_advertises_a_dns_name_that_resolves_before_it_is_ready(self):
        pod = self.cluster.get("pods")["wxkeeper-0"]["spec"]
        environment = {variable["name"]: variable.get("value") for variable in pod["containers"][0]["env"]}
        url = environment["WXKEEPER_ADVERTISE"].replace("$(WXKEEPER_NODE_ID)", "wxkeeper-0")
        service = self.cluster.get("services")[pod["subdomain"]]["spec"]

        self.assertEqual(url, f"http://{pod['hostname']}.{pod['subdomain']}:2130")
        self.assertTrue(service.get("publishNotReadyAddresses"))

    def test_nodes_may_push_to_any_port_of_their_callers(self):
        policy = self.cluster.get("networkpolicies")["wxkeeper"]["spec"]
        callers = policy["ingress"][0]["from"]

        self.assertIn({"to": callers}, policy["egress"])

    def test_the_backup_pod_lands_on_the_machine_that_has_its_volume(self):
        self.cluster.kubectl("apply", "--filename=deploy/kubernetes/backup.yaml")

        self.assertEqual(self.machine_of("wxkeeper-backup"), self.machine_of("wxkeeper-0"))
