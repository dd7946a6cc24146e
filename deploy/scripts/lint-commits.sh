#!/usr/bin/env bash
# Checks this branch's commit subjects: at most 72 characters, starting with a capital, with no final full stop.
#
#   deploy/scripts/lint-commits.sh [REPOSITORY]
#
# Prints each violation and exits with 1. Does nothing outside a Git repository.
set -euo pipefail
cd "${1:-"$(dirname "$0")/../.."}"
if [[ ! -e .git ]] || ! command -v git >/dev/null; then
    exit 0
fi

# Lengths count characters, not bytes.
export LC_ALL=C.UTF-8
exit_status=0

complain() {
    echo "$hash $subject: $1" >&2
    exit_status=1
}

# Older commits predate the rule, and Git or GitHub writes the subjects of merges.
while read -r hash subject; do
    ((${#subject} <= 72)) || complain "${#subject} characters; 72 are allowed"
    [[ $subject == [A-Z]* ]] || complain 'begin with a capital'
    [[ $subject != *. ]] || complain 'leave the full stop out'
done < <(git log --since=2026-11-27T12:30:00Z --no-merges --format='%h %s' 2>/dev/null)
exit "$exit_status"
