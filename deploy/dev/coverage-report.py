#!/usr/bin/env python3
"""Reads a demangled LCOV trace, and prints the functions that never ran and each module's line coverage."""

import re
import sys
from collections import Counter
from pathlib import Path

# The compiler emits these as functions, but they are only parts of a declaration.
FRAGMENT = re.compile("closure #|default argument|variable initialization|property wrappe[rd]")


def fields(record, tag):
    return re.findall(f"^{tag}:(.*)", record, re.MULTILINE)


def module_of(path):
    """Most modules are in a group, such as Sources/Cluster, which has no source files of its own."""
    is_group = not any(Path(*path.parts[:2]).glob("*.swift"))
    return "/".join(path.parts[1:3]) if is_group else path.parts[1]


def print_unused_functions(path, record):
    for definition, calls in zip(fields(record, "FN"), fields(record, "FNDA")):
        line, name = definition.split(",", 1)
        if calls.startswith("0,") and not FRAGMENT.search(name):
            print(f"{path}:{line}: {name.split('.swift:')[-1]}")


def main():
    lines = Counter()
    missed = Counter()
    print("Functions that no test runs:")
    for record in sys.stdin.read().split("end_of_record")[:-1]:
        path = Path(fields(record, "SF")[0]).resolve().relative_to(Path.cwd())
        print_unused_functions(path, record)
        module = module_of(path)
        counts = fields(record, "DA")
        lines[module] += len(counts)
        missed[module] += sum(count.endswith(",0") for count in counts)

    product = [module for module in lines if not module.startswith("Lab/")]
    for counter in (lines, missed):
        counter["total, without Lab"] = sum(counter[module] for module in product)

    print(f"\n{'module':30}{'lines':>8}{'missed':>8}{'covered':>9}")
    for module, count in lines.items():
        print(f"{module:30}{count:8}{missed[module]:8}{1 - missed[module] / count:9.1%}")


main()
