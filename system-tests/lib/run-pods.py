"""Stands in for the kubelet, the pod network and the cluster's DNS, for scripts/helm-chart.

    run-pods.py API_URL WORK

Runs the command of each pod in the namespace "default" as process 1 of its own namespaces: as its user, with its
variables and volumes, at a new address on the bridge "switch", and with WORK/image as its read-only root. Restarts it,
sends its probes, runs its preStop hook and reports its status. It pulls no image, schedules nothing and enforces no
resource limit.

    WORK/hosts           the names of headless services and their pods
    WORK/volumes/CLAIM   a link to the claim's files; a new claim of that name is empty
    WORK/offline/POD     while this file exists, the pod's network is down
    WORK/POD.log         the pod's output
    WORK/POD.pid         its process
    WORK/POD.exec        runs its arguments in the pod, as `kubectl exec` would
    WORK/image-TAG       if it exists: the directory in the image with the commands of that image tag
"""
import base64
import itertools
import json
import os
import re
import shlex
import shutil
import signal
import ssl
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

API, WORK = sys.argv[1], Path(sys.argv[2])
IMAGE = (WORK / "image").resolve()
RESTART_DELAY_S = 2
HOSTS_LENGTH = 4096
addresses = (f"10.0.0.{n}" for n in itertools.count(1))
# The API server's certificate file also holds the CA that it generated.
tls = ssl.create_default_context(cafile=WORK / "api/apiserver.crt")


def api(path, patch=None):
    """The response as JSON, or None if the object is gone or has been replaced."""
    request = urllib.request.Request(
        f"{API}/api/v1/namespaces/default/{path}", patch and json.dumps(patch).encode(),
        {"Authorization": "Bearer operator", "Content-Type": "application/merge-patch+json"},
        method="PATCH" if patch else "GET")
    try:
        with urllib.request.urlopen(request, context=tls, timeout=60) as response:
            return json.load(response)
    except urllib.error.HTTPError as e:
        if e.code in (404, 409) or (e.code == 422 and b"metadata.uid" in e.read()):
            return None
        raise


def run(*command):
    subprocess.run(command, check=True)


def expand(text, variables):
    """Kubernetes' expansion of commands, arguments and values."""
    return re.sub(r"\$\$|\$\(([^)]*)\)", lambda m: "$" if m[1] is None else variables.get(m[1], m[0]), text)


def secret(name, is_optional=False):
    found = api(f"secrets/{name}")
    if not found and is_optional:
        return {}
    return {key: base64.b64decode(value) for key, value in found["data"].items()}


class Pod:
    def __init__(self, pod):
        self.name, self.uid, self.spec = pod["metadata"]["name"], pod["metadata"]["uid"], pod["spec"]
        self.labels = pod["metadata"]["labels"]
        (self.container,) = self.spec["containers"]
        self.user = self.spec["securityContext"]["runAsUser"], self.spec["securityContext"]["runAsGroup"]
        self.address = next(addresses)
        self.link = "pod" + self.address.split(".")[3]
        self.is_ready, self.is_over, self.is_online = False, False, None
        self.deleted = threading.Event()
        run("ip", "netns", "add", self.link)
        run("ip", "link", "add", self.link, "master", "switch", "type", "veth", "peer", "eth0", "netns", self.link)
        run("ip", "-n", self.link, "addr", "add", self.address + "/24", "dev", "eth0")
        for link in ("lo", "eth0"):
            run("ip", "-n", self.link, "link", "set", link, "up")
        self.update_link()
        self.thread = threading.Thread(target=self.live, daemon=True)
        self.thread.start()

    def log(self, event):
        print(time.strftime("%T"), self.name, event, flush=True)

    def update_link(self):
        is_online = not (WORK / "offline" / self.name).exists()
        if is_online != self.is_online:
            run("ip", "link", "set", self.link, "up" if is_online else "down")
            self.is_online = is_online

    def variables(self):
        tag = WORK / ("image-" + self.container["image"].rpartition(":")[2])
        variables = {"PATH": (tag.read_text().strip() + ":" if tag.exists() else "") + os.environ["IMAGE_PATH"]}
        for source in self.container.get("envFrom", []):
            variables.update({key: value.decode() for key, value in secret(source["secretRef"]["name"]).items()})
        for variable in self.container["env"]:
            ((kind, source),) = variable.get("valueFrom", {"value": variable.get("value", "")}).items()
            if kind == "value":
                value = expand(source, variables)
            elif kind == "fieldRef":
                value = {"metadata.name": self.name}[source["fieldPath"]]
            elif kind == "secretKeyRef":
                data = secret(source["name"], source.get("optional"))
                if source["key"] not in data and source.get("optional"):
                    continue
                value = data[source["key"]].decode()
            else:
                data = (api("configmaps/" + source["name"]) or {}).get("data", {})
                if source["key"] not in data and source.get("optional"):
                    continue
                value = data[source["key"]]
            variables[variable["name"]] = value
        # The script's options declare the cores, in place of a CPU limit.
        variables["STELE_JAVA_OPTS"] = " ".join(source.get("STELE_JAVA_OPTS", "") for source in (os.environ, variables))
        return variables

    def volume(self, volume):
        """Its directory, or None until its claim exists."""
        directory = WORK / "pods" / self.uid / volume["name"]
        if volume.get("emptyDir", {}).get("medium") == "Memory":
            directory = Path("/dev/shm", self.uid)
        elif "persistentVolumeClaim" in volume:
            name = volume["persistentVolumeClaim"]["claimName"]
            claim = api("persistentvolumeclaims/" + name)
            if not claim or "deletionTimestamp" in claim["metadata"]:
                return None
            directory = WORK / "claims" / claim["metadata"]["uid"]
            # Pods that share a claim start at the same time, so each replaces the link in one step.
            link = WORK / f"{self.uid}.link"
            link.symlink_to(directory)
            link.replace(WORK / "volumes" / name)
        directory.mkdir(parents=True, exist_ok=True)
        files = {directory: 0o2775}
        if "secret" in volume:
            for key, value in secret(volume["secret"]["secretName"], volume["secret"].get("optional")).items():
                (directory / key).write_bytes(value)
                files[directory / key] = volume["secret"]["defaultMode"]
        for file, mode in files.items():
            os.chown(file, 0, self.spec["securityContext"]["fsGroup"])
            file.chmod(mode)
        return directory

    def start(self, volumes, variables):
        steps = [["mount", "-t", "proc", "proc", f"{IMAGE}/proc"]]
        for mount in self.container["volumeMounts"]:
            target = f"{IMAGE}{mount['mountPath']}"
            os.makedirs(target, exist_ok=True)
            options = "bind,ro" if mount.get("readOnly") else "bind"
            steps.append(["mount", "-o", options, str(volumes[mount["name"]]), target])
        steps.append(["mount", "-o", "remount,bind,ro", str(IMAGE)])
        command = [expand(word, variables) for word in self.container["command"] + self.container.get("args", [])]
        # Changing the user clears the signal that ends the pod with this program, so setpriv sets it again.
        steps.append(["exec", "chroot", "--userspec=%d:%d" % self.user, str(IMAGE)]
                     + ["/usr/bin/setpriv", "--pdeathsig=KILL", "env", "-i"]
                     + [f"{name}={value}" for name, value in variables.items()] + command)
        with open(WORK / f"{self.name}.log", "a") as log:
            return subprocess.Popen(
                ["nsenter", f"--net=/run/netns/{self.link}", "setpriv", "--pdeathsig=KILL", "unshare", "--mount",
                 "--pid", "--kill-child", "sh", "-c", " && ".join(map(shlex.join, steps))],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def passes(self, probe):
        request = probe["httpGet"]
        (port,) = (each["containerPort"] for each in self.container["ports"] if each["name"] == request["port"])
        try:
            with urllib.request.urlopen(f"http://{self.address}:{port}{request['path']}", None,
                                        probe["timeoutSeconds"]) as response:
                response.read()
            return True
        except OSError:
            return False

    def report(self, phase, is_ready):
        self.is_ready = is_ready
        api(f"pods/{self.name}/status", {"metadata": {"uid": self.uid}, "status": {
            "phase": phase, "podIP": self.address, "podIPs": [{"ip": self.address}],
            "conditions": [{"type": "Ready", "status": str(is_ready),
                            "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}]}})

    def supervise(self, process):
        """Returns when the process has ended, or has to."""
        probes = {kind: self.container[kind] for kind in ("startupProbe", "livenessProbe", "readinessProbe")
                  if kind in self.container}
        due, failures = dict.fromkeys(probes, 0), dict.fromkeys(probes, 0)
        self.report("Running", not probes)
        while process.poll() is None and not self.deleted.wait(0.1):
            for kind in ["startupProbe"] if "startupProbe" in probes else probes:
                if time.monotonic() < due[kind]:
                    continue
                due[kind] = time.monotonic() + probes[kind]["periodSeconds"]
                failures[kind] = 0 if self.passes(probes[kind]) else failures[kind] + 1
                has_failed = failures[kind] >= probes[kind]["failureThreshold"]
                if kind == "readinessProbe":
                    if has_failed if self.is_ready else not failures[kind]:
                        self.log("is not ready" if self.is_ready else "is ready")
                        self.report("Running", not self.is_ready)
                elif has_failed:
                    return self.log(f"failed its {kind}")
                elif kind == "startupProbe" and not failures[kind]:
                    del probes[kind]

    def run_container(self, volumes):
        variables = self.variables()
        process = self.start(volumes, variables)
        children = Path(f"/proc/{process.pid}/task/{process.pid}/children")
        while not (child := children.read_text().strip()) and process.poll() is None:
            time.sleep(0.01)
        (WORK / f"{self.name}.pid").write_text(child)
        enter = ["nsenter", f"--target={child}", "--mount", "--pid", "--net", "--root", "--wd",
                 "--setuid=%d" % self.user[0], "--setgid=%d" % self.user[1], "env", "-i"]
        enter += [f"{name}={value}" for name, value in variables.items()]
        (WORK / f"{self.name}.exec").write_text(f'exec {shlex.join(enter)} "$@"\n')
        self.log(f"started at {self.address}")
        self.supervise(process)
        deadline = time.monotonic() + self.spec["terminationGracePeriodSeconds"]
        if process.poll() is None and "lifecycle" in self.container:
            with open(WORK / f"{self.name}.log", "a") as log:
                subprocess.run(enter + self.container["lifecycle"]["preStop"]["exec"]["command"],
                               stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        while process.poll() is None:  # repeated, because process 1 ignores a signal until it has a handler
            is_late = time.monotonic() > deadline
            if is_late:
                self.log("failed to stop in its grace period")
            try:
                os.kill(int(child), signal.SIGKILL if is_late else signal.SIGTERM)
            except ProcessLookupError:
                pass
            time.sleep(0.5)
        self.log(f"exited with {process.returncode}")
        return process.returncode

    def live(self):
        volumes = {None: None}
        while None in volumes.values() and not self.deleted.wait(0.2):
            volumes = {volume["name"]: self.volume(volume) for volume in self.spec["volumes"]}
        while not self.deleted.is_set():
            code = self.run_container(volumes)
            if self.spec["restartPolicy"] == "Never":
                self.report("Failed" if code else "Succeeded", False)
                break
            self.report("Running", False)
            self.deleted.wait(RESTART_DELAY_S)
        self.is_over = True

    def remove(self):
        run("ip", "link", "delete", self.link)
        run("ip", "netns", "delete", self.link)
        shutil.rmtree(Path("/dev/shm", self.uid), ignore_errors=True)


def publish_names(pods):
    lines = ["127.0.0.1 localhost"]
    for service in api("services")["items"]:
        spec, name = service["spec"], service["metadata"]["name"]
        for pod in pods:
            if (spec["clusterIP"] == "None" and spec["selector"].items() <= pod.labels.items() and not pod.is_over
                    and (pod.is_ready or spec.get("publishNotReadyAddresses"))):
                host = pod.spec["hostname"] + "." if pod.spec.get("subdomain") == name else ""
                lines.append(f"{pod.address} {host}{name}.default.svc.cluster.local")
    with open(WORK / "hosts", "r+b", buffering=0) as hosts:  # in place and in one write: the pods have it mounted
        hosts.write("\n".join(lines).encode().ljust(HOSTS_LENGTH, b"\n"))


def main():
    def crash(failure):
        threading.__excepthook__(failure)
        os._exit(1)

    threading.excepthook = crash
    running = {}
    while True:
        wanted = {pod["metadata"]["name"]: pod for pod in api("pods")["items"]
                  if "deletionTimestamp" not in pod["metadata"]}
        for name, pod in list(running.items()):
            pod.update_link()
            if name not in wanted or wanted[name]["metadata"]["uid"] != pod.uid:
                pod.deleted.set()
                if pod.is_over:
                    running.pop(name).remove()
        for name in wanted.keys() - running.keys():
            running[name] = Pod(wanted[name])
        publish_names(running.values())
        time.sleep(0.7)


main()
