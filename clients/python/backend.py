"""Builds the package without other packages, so that it installs without an index: python3 backend.py DIRECTORY"""

import base64
import hashlib
import io
import sys
import tarfile
import zipfile
from pathlib import Path

VERSION = "0.7.0"
NAME = f"leasehold-{VERSION}"
HERE = Path(__file__).parent
METADATA = f"""\
Metadata-Version: 2.1
Name: leasehold
Version: {VERSION}
Summary: Locks, elections and service registration on a Leasehold cluster
License: Apache-2.0
Classifier: Typing :: Typed
Requires-Python: >=3.10
Description-Content-Type: text/markdown

{(HERE / "README.md").read_text("utf-8")}"""
WHEEL = "Wheel-Version: 1.0\nGenerator: leasehold\nRoot-Is-Purelib: true\nTag: py3-none-any\n"


def _read(*patterns: str) -> dict[str, bytes]:
    paths = sorted(
        path for pattern in ("leasehold/**/*.py", "leasehold/py.typed", *patterns) for path in HERE.glob(pattern)
    )
    return {path.relative_to(HERE).as_posix(): path.read_bytes() for path in paths}


def _license(directory: str) -> dict[str, bytes]:
    # A source archive has its own copy, and a checkout one at its root.
    paths = [path for path in (HERE / "LICENSE", HERE / "../../LICENSE") if path.is_file()]
    return {f"{directory}LICENSE": path.read_bytes() for path in paths[:1]}


def _wheel(directory: str, files: dict[str, bytes]) -> str:
    info, name = f"{NAME}.dist-info", f"{NAME}-py3-none-any.whl"
    files |= {f"{info}/METADATA": METADATA.encode(), f"{info}/WHEEL": WHEEL.encode()} | _license(f"{info}/")
    files[f"{info}/entry_points.txt"] = b"[pytest11]\nleasehold = leasehold.pytest_plugin\n"
    record = "".join(
        f"{path},sha256={base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip('=')},{len(data)}\n"
        for path, data in files.items()
    )
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()
    with zipfile.ZipFile(Path(directory, name), "w") as wheel:
        for path, data in files.items():
            entry = zipfile.ZipInfo(path)
            entry.external_attr = 0o100644 << 16
            wheel.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return name


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _wheel(wheel_directory, _read())


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _wheel(wheel_directory, {"leasehold.pth": bytes(HERE.resolve())})


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    files = _read("backend.py", "pyproject.toml", "README.md") | {"PKG-INFO": METADATA.encode()} | _license("")
    with tarfile.open(Path(sdist_directory, f"{NAME}.tar.gz"), "w:gz") as archive:
        for path, data in files.items():
            entry = tarfile.TarInfo(f"{NAME}/{path}")
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return f"{NAME}.tar.gz"


if __name__ == "__main__":
    print(build_wheel(sys.argv[1]))
