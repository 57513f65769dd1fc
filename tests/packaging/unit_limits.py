"""Compares traces from `strace -f -o` with a systemd unit's limits. Usage: unit_limits.py UNIT TRACE..."""

import re
import subprocess
import sys
from pathlib import Path

UNIT = Path(sys.argv[1]).read_text()


def settings(name):
    return re.findall(rf"^{name}=(.*)", UNIT, re.MULTILINE)


def expand(names):
    """Yields the system calls in `names`, which may include groups such as `@process`."""
    for name in names:
        if name.startswith("@"):
            group = subprocess.check_output(["systemd-analyze", "syscall-filter", name], text=True)
            yield from expand(re.findall(r"^ +([@\w-]+)$", group, re.MULTILINE))
        else:
            yield name


allowed = set()
for line in settings("SystemCallFilter"):
    listed = set(expand(line.lstrip("~").split()))
    allowed = allowed - listed if line.startswith("~") else allowed | listed
writable = [f"/var/lib/{settings('StateDirectory')[0]}", "/tmp/", "/dev/null"]
writable += [path.lstrip("-") for path in settings("ReadWritePaths")]

# The calls before the program starts only change the user.
trace = "".join(re.split(r'execve\("[^"]*/medproof"', Path(path).read_text(), maxsplit=1)[1] for path in sys.argv[2:])
calls = set(re.findall(r"^\d+ +(\w+)\(", trace, re.MULTILINE))
families = set(re.findall(r" socket\((\w+)", trace))
written = set(re.findall(r'"(/[^"]*)", O_(?:WRONLY|RDWR)', trace))
print(f"{len(calls)} different system calls, {len(written)} files written, sockets: {', '.join(sorted(families))}")
if not (calls and families and written):
    sys.exit("the trace shows no running node")
forbidden = [
    *(calls - allowed),
    *(families - set(settings("RestrictAddressFamilies")[0].split())),
    *(path for path in written if not path.startswith(tuple(writable))),
    *re.findall(r"mprotect\(.*PROT_EXEC|mmap\(.*PROT_WRITE\|PROT_EXEC", trace),
]
if forbidden:
    sys.exit(f"the unit forbids: {forbidden}")
