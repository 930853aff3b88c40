"""Packs a program into a Python wheel, so that `pip install raftlab` puts it in the PATH.

Usage: wheel.py PROGRAM VERSION TARGET FOLDER
The file that ci/release.sh writes beside PROGRAM goes with it.
Prints the name of the wheel. Its format: https://packaging.python.org/specifications/binary-distribution-format
"""

import base64
import hashlib
import pathlib
import sys
import zipfile

# The platforms that a program for each Rust target runs on, as Python names them. Programs for musl are static.
PLATFORMS = {
    "x86_64-unknown-linux-musl": "manylinux_2_17_x86_64.musllinux_1_1_x86_64",
    "aarch64-unknown-linux-musl": "manylinux_2_17_aarch64.musllinux_1_1_aarch64",
    "x86_64-unknown-linux-gnu": "linux_x86_64",
    "aarch64-unknown-linux-gnu": "linux_aarch64",
    "x86_64-apple-darwin": "macosx_10_12_x86_64",
    "aarch64-apple-darwin": "macosx_11_0_arm64",
    "x86_64-pc-windows-msvc": "win_amd64",
    "aarch64-pc-windows-msvc": "win_arm64",
}


def digest(data):
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()


def main(program, version, target, folder):
    if target not in PLATFORMS:
        sys.exit(f"there is no Python platform for {target}; known targets: {', '.join(PLATFORMS)}")
    program, platform = pathlib.Path(program), PLATFORMS[target]
    repository = pathlib.Path(__file__).parents[2]
    info = f"raftlab-{version}.dist-info"
    tags = "".join(f"Tag: py3-none-{each}\n" for each in platform.split("."))
    metadata = (
        f"Metadata-Version: 2.1\nName: raftlab\nVersion: {version}\n"
        "Summary: Tests implementations of the MIT 6.824 / 6.5840 Raft labs in deterministic virtual time\n"
        "License: MIT OR Apache-2.0\nRequires-Python: >=3.7\nDescription-Content-Type: text/markdown\n\n"
    )
    files = {
        f"raftlab-{version}.data/scripts/{program.name}": program.read_bytes(),
        f"{info}/METADATA": metadata.encode() + (repository / "README.md").read_bytes(),
        f"{info}/WHEEL": f"Wheel-Version: 1.0\nGenerator: raftlab\nRoot-Is-Purelib: false\n{tags}".encode(),
    }
    origin = program.with_name(f"raftlab-{version}.origin")
    files[f"raftlab-{version}.data/scripts/{origin.name}"] = origin.read_bytes() if origin.exists() else b""
    for licence in repository.glob("LICENSE-*"):
        files[f"{info}/{licence.name}"] = licence.read_bytes()
    record = f"{info}/RECORD"
    lines = [f"{name},sha256={digest(data)},{len(data)}\n" for name, data in files.items()]
    files[record] = "".join([*lines, f"{record},,\n"]).encode()

    wheel = f"raftlab-{version}-py3-none-{platform}.whl"
    with zipfile.ZipFile(pathlib.Path(folder) / wheel, "w", zipfile.ZIP_DEFLATED) as packed:
        for name, data in files.items():
            entry = zipfile.ZipInfo(name, date_time=(1980, 1, 1, 0, 0, 0))
            # Without the type of a regular file, pip ignores the permissions.
            entry.external_attr = (0o100755 if "/scripts/" in name else 0o100644) << 16
            entry.compress_type = zipfile.ZIP_DEFLATED
            packed.writestr(entry, data)
    print(wheel)


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    main(*sys.argv[1:])
