"""Tests the alerts and the dashboard with promtool, in a Prometheus that many clusters share."""

from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from simulated_scrapes import (
    ALWAYS,
    END,
    NEVER,
    Labels,
    Pod,
    Release,
    Samples,
    Series,
    Setup,
    older_pods_job,
    pods_job,
    scrape_all,
    selector,
    series,
    service_monitor,
    static,
)

DEPLOY = Path(__file__).resolve().parents[5] / "deploy"
DASHBOARD = json.loads((DEPLOY / "grafana/dashboards/leasehold.json").read_text())
Json = dict[str, object]

KUBERNETES: list[list[Setup]] = [[service_monitor], [pods_job], [older_pods_job], [service_monitor, older_pods_job]]
BEFORE = range(5)
EXHAUSTED_JVM: dict[str, Samples] = {
    'jvm_memory_used_bytes{area="heap",id="G1 Old Gen"}': lambda _: 99,
    'jvm_memory_max_bytes{area="heap",id="G1 Old Gen"}': lambda _: 100,
    "process_files_open_files": lambda _: 99,
    "process_files_max_files": lambda _: 100,
}


@dataclass
class LabeledPod(Pod):
    """Describes a pod whose target has the label "cluster"."""

    cluster: str = "prod"


def labeled_pods_job(release: Release, pod: Pod) -> Labels:
    return pods_job(release, pod) | ({"cluster": pod.cluster} if isinstance(pod, LabeledPod) else {})


def since(time: int) -> range:
    return range(time, END + 1)


def three(
    discovered: range = ALWAYS, running: Sequence[int] = ALWAYS, metrics: dict[str, Samples] | None = None
) -> list[Pod]:
    return [Pod(ordinal, discovered, running, metrics or {}) for ordinal in range(3)]


def log(term: int, index: int) -> dict[str, Samples]:
    return {
        "leasehold_raft_term": lambda _: term,
        "leasehold_raft_committed_index": lambda _: index,
        "leasehold_raft_applied_index": lambda _: index,
    }


def expiring(each_minute: int) -> dict[str, Samples]:
    return {
        'leasehold_revokes_total{reason="expired"}': lambda time: each_minute * time,
        "leasehold_leases": lambda _: 100,
    }


def foreign_pods() -> Iterator[Series]:
    def pod(name: str, app: str) -> Labels:
        return {
            "job": "kubernetes-pods",
            "instance": name,
            "namespace": "shop",
            "pod": name,
            "app_kubernetes_io_name": app,
        }

    yield series("up", pod("etcd-0", "etcd"), lambda _: 1)
    yield series("up", pod("etcd-1", "etcd"), lambda _: 0)
    yield series("etcd_server_has_leader", pod("etcd-0", "etcd"), lambda _: 0)
    for kind in ("bytes", "failures"):
        yield series(f'etcd_network_peer_sent_{kind}_total{{To="9"}}', pod("etcd-0", "etcd"), float)
    yield series("up", pod("locks-auth-24567", "leasehold"), lambda _: 0)
    yield series("up", pod("kafka-0", "kafka"), lambda _: 1)
    for metric, samples in EXHAUSTED_JVM.items():
        yield series(metric, pod("kafka-0", "kafka"), samples)


def readiness(name: str, ready: int, cluster: str = "") -> Iterator[Series]:
    labels = {"job": "kube-state-metrics", "namespace": "shop", "statefulset": name}
    if cluster:
        labels["cluster"] = cluster
    yield series("kube_statefulset_replicas", labels, lambda _: 3)
    yield series("kube_statefulset_status_replicas_ready", labels, lambda _: ready)


def members(*releases: str) -> list[str]:
    return [f"{release}-{ordinal}" for release in releases for ordinal in range(3)]


def expect(query: str, minute: int, samples: Sequence[tuple[Labels, float]]) -> Json:
    return {
        "expr": query,
        "eval_time": f"{minute}m",
        "exp_samples": [{"labels": selector("", labels), "value": value} for labels, value in samples],
    }


def firing(minute: int, subjects: dict[str, list[str]], *, ever: bool = False) -> Json:
    """Expects exactly these alerts, once each. A subject is a member, or else a cluster."""
    query = 'ALERTS{alertstate="firing"}'
    if ever:
        query = f"last_over_time({query}[1w])"
    for label in ("job", "instance", "pod", "kubernetes_pod_name"):
        query = f'label_replace({query}, "subject", "$1", "{label}", "(.+)")'
    samples = [
        ({"alertname": f"Leasehold{alert}", "subject": subject}, 1) for alert in subjects for subject in subjects[alert]
    ]
    return expect(f"count by (alertname, subject) ({query})", minute, samples)


def case(
    name: str, releases: list[Release], setups: list[Setup], checks: list[Json], more: Sequence[Series] = ()
) -> Json:
    return {
        "name": f"{name}: {', '.join(setup.__name__ for setup in setups)}",
        "input_series": [*scrape_all(releases, setups), *foreign_pods(), *more],
        "promql_expr_test": checks,
    }


def routine_work(setups: list[Setup]) -> Json:
    stopped = [Pod(n, range(4 + 2 * n)) for n in range(3)]
    started = [Pod(n, since(5 + 2 * n), since(6 + 2 * n)) for n in range(3)]
    catching_up: dict[str, Samples] = {
        "leasehold_raft_term": lambda time: 1 if time == 6 else 50,
        "leasehold_engine_disk_free_bytes": lambda time: 9e9 if time == 6 else 8e9,
    }
    releases = [
        Release("locks", three(metrics=log(90, 1_000_000))),
        Release("locks", three(metrics=log(2, 10)), namespace="staging"),
        Release("single", [Pod(0, metrics=expiring(60))], [ALWAYS]),
        Release("installed", three(since(3), since(5))),
        Release("rolled", stopped + started),
        Release("elected", three(metrics={"leasehold_raft_leader_known": lambda time: time != 5})),
        Release("shrunk", [*three(), Pod(3, range(6), BEFORE), Pod(4, BEFORE)], [ALWAYS] * 3 + [BEFORE] * 2),
        Release("grown", [*three(), Pod(3, since(7)), Pod(4, since(7))], [ALWAYS] * 3 + [since(5)] * 2),
        Release(
            "replaced", [Pod(0, metrics=log(50, 10)), Pod(1), Pod(2, BEFORE), Pod(2, since(6), metrics=catching_up)]
        ),
    ]
    return case("routine work raises no alert", releases, setups, [firing(END, {}, ever=True)])


def losses(setups: list[Setup]) -> Json:
    failing: dict[str, Samples] = {'leasehold_renewals_total{result="failed"}': float}
    releases = [
        Release("gone", three(BEFORE)),
        Release("gone", three(), namespace="staging"),
        Release("crashed", [Pod(0), Pod(1), Pod(2, running=BEFORE)]),
        Release("vanished", [Pod(0), Pod(1), Pod(2, BEFORE)]),
        Release("pending", [Pod(0), Pod(1)]),
        Release("alone", [Pod(0)]),
        Release("broken", three(running=NEVER)),
        Release("shrunk", [Pod(0), Pod(1), Pod(2, range(10)), Pod(3, BEFORE)], [ALWAYS] * 3 + [BEFORE]),
        Release("restored", three(BEFORE, metrics=log(50, 1_000_000)) + three(since(14), metrics=log(2, 10))),
        Release(
            "busy",
            [
                Pod(0, metrics=log(2, 50_000) | expiring(500)),
                Pod(1, metrics=log(2, 10) | failing),
                Pod(2, metrics=EXHAUSTED_JVM),
            ],
        ),
    ]
    alerts = {
        "QuorumLost": ["gone", "alone", "broken"],
        "MemberDown": [*members("gone", "broken"), "crashed-2", "vanished-2", "shrunk-2", "pending", "alone"],
        "NoLeader": ["alone-0"],
        "MassExpiry": ["busy"],
        "RenewalsFail": ["busy"],
        "MemberBehind": ["busy-1"],
        "HeapNearLimit": ["busy-2"],
        "FilesNearLimit": ["busy-2"],
    }
    return case("each fault raises one alert", releases, setups, [firing(14, alerts), firing(END, alerts)])


def never_started() -> Json:
    def statefulset(name: str, container: str, ready: int) -> Iterator[Series]:
        source = {"job": "kube-state-metrics", "namespace": "shop"}
        yield from readiness(name, ready)
        if container:
            pod = source | {"pod": f"{name}-0", "container": container}
            yield series("kube_pod_container_resource_requests", pod, lambda _: 1)

    renamed = {"job": "kubernetes-pods", "namespace": "shop", "pod": "renamed-0", "leasehold_io_member": "true"}
    more = [
        *statefulset("pending", "leasehold", 0),
        *statefulset("rejected-leasehold", "", 0),
        *statefulset("unscraped-leasehold", "leasehold", 3),
        *statefulset("etcd", "etcd", 0),
        series("up", renamed, lambda _: 0),
    ]
    alerts = {"QuorumLost": ["pending", "rejected-leasehold", "renamed"], "MemberDown": ["renamed-0"]}
    return case("no member ever ran", [], [pods_job], [firing(2, {}), firing(7, alerts)], more)


def crash_loops() -> Json:
    """Runs with two scrapes a minute, so no pod is silent for long enough to count as down."""
    no_leader: dict[str, Samples] = {"leasehold_raft_leader_known": lambda _: 0, "leasehold_raft_leader": lambda _: 0}
    stopped = [Pod(n, range(1 + 5 * n)) for n in range(3)]
    started = [Pod(n, since(3 + 5 * n), since(5 + 5 * n)) for n in range(3)]
    releases = [
        Release("one", [Pod(0), Pod(1), Pod(2, running=ALWAYS[::5])]),
        Release("all", three(running=ALWAYS[::4], metrics=no_leader)),
        Release("rolled", stopped + started),
        Release("missed", three(running=[time for time in ALWAYS if time % 6 != 5])),
    ]
    alerts = {"QuorumLost": ["all"], "MemberDown": ["one-2", *members("all")]}
    checks = [firing(minute, alerts) for minute in (7, 8, 9)]
    return case("pods crash in a loop", releases, [pods_job], [*checks, firing(9, alerts, ever=True)])


def changed_cluster_label() -> Json:
    old = [Pod(n, range(3 + 3 * n)) for n in range(3)]
    new = [LabeledPod(n, since(4 + 3 * n)) for n in range(3)]
    releases = [
        Release("labeled", [*old, *new]),
        Release("overlapped", [*three(range(7)), *(LabeledPod(n, since(5)) for n in range(3))]),
        Release("reverted", [Pod(0), Pod(1), Pod(2, BEFORE), LabeledPod(2, range(6, 9)), Pod(2, since(10))]),
        Release("stuck", [*old, *new[:2]]),
        Release("lost", [*old, *(LabeledPod(n, range(4 + 3 * n, 13)) for n in range(3))]),
        # A healthy release of the same name in another Kubernetes cluster must not hide a loss.
        Release("twin", three(BEFORE)),
        Release("twin", [LabeledPod(n) for n in range(3)]),
    ]
    alerts = {"QuorumLost": ["lost", "twin"], "MemberDown": ["stuck-2", *members("lost", "twin")]}
    checks = [firing(END, alerts), firing(END, alerts, ever=True)]
    return case("a rollout changes the label cluster", releases, [labeled_pods_job], checks)


def failed_scrapes() -> Json:
    ready = {"ready": 3, "majority": 2, "minority": 1}
    releases = [
        *(Release(name, three(running=NEVER)) for name in ready),
        *(Release(name, [LabeledPod(n, running=NEVER) for n in range(3)]) for name in ("labeled", "twin")),
    ]
    more = [
        *(one for name, count in ready.items() for one in readiness(name, count)),
        *readiness("labeled", 3),
        *readiness("twin", 3, cluster="staging"),
    ]
    alerts = {"QuorumLost": ["minority", "twin"], "MemberDown": members(*ready, "labeled", "twin")}
    return case("a ready majority proves quorum", releases, [labeled_pods_job], [firing(8, alerts, ever=True)], more)


def static_targets() -> Json:
    releases = [
        Release("leasehold", [Pod(0), Pod(1), Pod(2, running=NEVER)]),
        Release("locks", three(running=BEFORE)),
        Release("incomplete", [Pod(0), Pod(1), Pod(2, running=NEVER)]),
        Release("shrunk", [*three(), Pod(3, BEFORE)], [ALWAYS] * 3 + [BEFORE]),
    ]
    alerts = {"QuorumLost": ["locks"], "MemberDown": ["leasehold-2", "locks-0", "locks-1", "locks-2", "incomplete"]}
    return case("any job name", releases, [static], [firing(6, alerts), firing(END, alerts, ever=True)])


def long_outage() -> Json:
    """Runs with one scrape in two hours, so the pods are last seen after 8 hours."""
    releases = [Release("gone", three(BEFORE)), Release("vanished", [Pod(0), Pod(1), Pod(2, BEFORE)])]
    return case(
        "an outage of more than a day",
        releases,
        [pods_job],
        [
            firing(30 * 60, {"QuorumLost": ["gone"], "MemberDown": ["gone-0", "gone-1", "gone-2", "vanished-2"]}),
            firing(36 * 60, {"MemberDown": ["vanished"]}),
        ],
    )


def dashboard(setups: list[Setup]) -> Json:
    """Gives three clusters every queried metric. Only the chosen cluster has values below 1,000."""
    panels = [(panel["title"], target["expr"]) for panel in DASHBOARD["panels"] for target in panel.get("targets", [])]

    def metrics(scale: int) -> dict[str, Samples]:
        names = set()
        for _, query in panels:
            for name, matchers in re.findall(r"\b((?:leasehold|etcd_disk|jvm|process|system)_\w+)\{(.*?)\}", query):
                own = ",".join(re.findall(r'\b(?:result|area|id)="[^"]+"', matchers))
                if name.endswith("_bucket"):
                    names |= {f'{name}{{le="{scale}"}}', f'{name}{{le="+Inf"}}'}
                elif not name.startswith("leasehold_raft_leader"):
                    names.add(f"{name}{{{own}}}")
        return {name: lambda time: scale * 60 * time for name in sorted(names)}

    chosen = Release("locks", [Pod(0, metrics=metrics(1)), Pod(1), Pod(2)], [ALWAYS] * 5)
    releases = [chosen, Release("locks-2", [Pod(0, metrics=metrics(10**6))], [ALWAYS])]
    variables = dict.fromkeys(("cluster", "namespace", "statefulset"), "")
    if static not in setups:
        releases.append(Release("locks", [Pod(0, metrics=metrics(10**6))], [ALWAYS], "staging"))
        variables |= {"namespace": "shop", "statefulset": "locks"}
    variables |= {
        "job": setups[0](chosen, chosen.pods[0])["job"],
        "member": ".*",
        "__rate_interval": "2m",
        "__range": "15m",
    }

    def filled(query: str) -> str:
        return re.sub(r"\$([a-z_]+)", lambda match: variables[match[1]], query)

    elections = DASHBOARD["annotations"]["list"][0]["expr"]
    checks = [
        expect(f"max({filled(query)}) < bool 1000", 3, [({}, 1)])
        for query in [elections, *(query for _, query in panels)]
    ]
    for title, value in {"Members up": 3, "Can lose": 0, "Leader": 1, "Renewals": 1}.items():
        query = next(query for name, query in panels if name == title)
        checks.append(expect(f"sum({filled(query)})", 3, [({}, value)]))
    for variable in DASHBOARD["templating"]["list"]:
        if "regex" in variable:
            name = variable["name"]
            options = filled(variable["query"]["query"]).removeprefix("query_result")
            choice = f'label_replace(vector(1), "{name}", "{variables[name]}", "", "")'
            checks.append(expect(f"count({options} and {choice})", 3, [({}, 1)]))
    return case("the dashboard shows one cluster", releases, setups, checks)


def suite(interval: str, cases: list[Json], *, with_rules: bool = True) -> Json:
    return {
        "rule_files": [str(DEPLOY / "prometheus/alerts.yml")] if with_rules else [],
        "evaluation_interval": interval,
        "group_eval_order": ["leasehold-cluster", "leasehold-leases", "leasehold-resources"],
        "tests": [one | {"interval": interval} for one in cases],
    }


def main() -> int:
    suites = {
        "routine": suite("1m", [routine_work(setups) for setups in KUBERNETES]),
        "losses": suite("1m", [*map(losses, KUBERNETES), never_started(), static_targets()]),
        "crash-loops": suite("30s", [crash_loops()]),
        "false-losses": suite("1m", [changed_cluster_label(), failed_scrapes()]),
        "long-outage": suite("2h", [long_outage()]),
        "dashboard": suite("1m", [*map(dashboard, KUBERNETES), dashboard([static])], with_rules=False),
    }
    with tempfile.TemporaryDirectory() as directory:
        for name, content in suites.items():
            Path(directory, name).write_text(json.dumps(content))
        return subprocess.run(["promtool", "test", "rules", *suites], cwd=directory, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
