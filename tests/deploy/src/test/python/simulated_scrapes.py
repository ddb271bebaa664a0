"""Simulates the series that common Prometheus setups scrape from Leasehold clusters."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field

Labels = dict[str, str]
Series = dict[str, str]
Samples = Callable[[int], float]

# Time is counted in scrapes.
END = 18
ALWAYS = range(END + 1)
NEVER = range(0)
ADDRESSES = (f"10.0.{n // 250}.{n % 250}:2381" for n in itertools.count())


@dataclass
class Pod:
    """Describes one pod. A restarted member is another pod with the same ordinal."""

    ordinal: int
    discovered: range = ALWAYS
    running: Sequence[int] = ALWAYS
    metrics: dict[str, Samples] = field(default_factory=dict)
    address: str = field(default_factory=lambda: next(ADDRESSES))

    def is_up(self, time: int) -> bool:
        return time in self.discovered and time in self.running


@dataclass
class Release:
    name: str
    pods: list[Pod]
    # For each ordinal, when it belongs to the Raft cluster.
    members: Sequence[range] = (ALWAYS, ALWAYS, ALWAYS)
    namespace: str = "shop"

    def running(self, time: int) -> set[int]:
        return {pod.ordinal for pod in self.pods if pod.is_up(time)}

    def leader(self, time: int) -> int | None:
        size = sum(time in member for member in self.members)
        return min(self.running(time)) if len(self.running(time)) > size / 2 else None


Setup = Callable[[Release, Pod], Labels]


def static(release: Release, pod: Pod) -> Labels:
    return {"job": release.name, "instance": f"{release.name}-{pod.ordinal}"}


def service_monitor(release: Release, pod: Pod) -> Labels:
    return {
        "job": release.name,
        "instance": pod.address,
        "namespace": release.namespace,
        "pod": f"{release.name}-{pod.ordinal}",
        "service": release.name,
        "container": "leasehold",
        "endpoint": "metrics",
    }


def pods_job(release: Release, pod: Pod) -> Labels:
    return {
        "job": "kubernetes-pods",
        "instance": pod.address,
        "namespace": release.namespace,
        "pod": f"{release.name}-{pod.ordinal}",
        "app_kubernetes_io_name": "leasehold",
        "app_kubernetes_io_instance": release.name,
        "statefulset_kubernetes_io_pod_name": f"{release.name}-{pod.ordinal}",
        "controller_revision_hash": f"revision-{pod.discovered.start}",
    }


def older_pods_job(release: Release, pod: Pod) -> Labels:
    older = {"namespace": "kubernetes_namespace", "pod": "kubernetes_pod_name"}
    return {older.get(name, name): value for name, value in pods_job(release, pod).items()}


def selector(metric: str, labels: Labels) -> str:
    name, _, own = metric.rstrip("}").partition("{")
    pairs = [f'{label}="{value}"' for label, value in labels.items()]
    return name + "{" + ",".join(filter(None, [own, *pairs])) + "}"


def series(metric: str, labels: Labels, samples: Samples, when: Sequence[int] = ALWAYS) -> Series:
    values = (str(float(samples(time))) if time in when else "stale" for time in ALWAYS)
    return {"series": selector(metric, labels), "values": " ".join(values)}


def peer_counter(release: Release, peer: int, *, while_running: bool) -> Samples:
    """Like a real member's counters, this one stays but stops once the peer is removed."""
    counted = [time for time in release.members[peer] if (peer in release.running(time)) == while_running]
    return lambda now: sum(time <= now for time in counted)


def scrape(release: Release, pod: Pod, setup: Setup) -> Iterator[Series]:
    labels = setup(release, pod)
    yield series("up", labels, pod.is_up, pod.discovered)
    up = [time for time in ALWAYS if pod.is_up(time)]
    metrics: dict[str, Samples] = {
        "leasehold_raft_leader_known": lambda time: release.leader(time) is not None,
        "leasehold_raft_leader": lambda time: release.leader(time) == pod.ordinal,
        **pod.metrics,
    }
    for metric, samples in metrics.items():
        yield series(metric, labels, samples, up)
    for peer, membership in enumerate(release.members):
        if peer != pod.ordinal:
            known = [time for time in up if time >= membership.start]
            for kind in ("bytes", "failures"):
                counter = peer_counter(release, peer, while_running=kind == "bytes")
                yield series(f'etcd_network_peer_sent_{kind}_total{{To="{peer}"}}', labels, counter, known)


def scrape_all(releases: Sequence[Release], setups: Sequence[Setup]) -> list[Series]:
    return [
        one for release in releases for pod in release.pods for setup in setups for one in scrape(release, pod, setup)
    ]
