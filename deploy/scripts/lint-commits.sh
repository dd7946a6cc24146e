#!/usr/bin/env bash
# Checks this branch's commit subjects: at most 72 characters, starting with a capital, with no final full stop.
#
# Prints each violation and exits with 1. Skips commits that predate the rule, and does nothing outside a Git repository.
set -euo pipefail
cd "${1:-"$(dirname "$0")/../.."}"
[[ -e .git ]] && command -v git >/dev/null || exit 0

export LC_ALL=C.UTF-8
found=0
complain() {
    echo "$hash $subject: $1" >&2
    found=1
}
while read -r hash subject; do
    ((${#subject} <= 72)) || complain "${#subject} characters; 72 are allowed"
    [[ $subject == [A-Z]* ]] || complain 'begin with a capital'
    [[ $subject != *. ]] || complain 'leave the full stop out'
done < <(git log --since=2026-11-27T12:30:00Z --format='%h %s' 2>/dev/null || true)
exit "$found"
