#!/bin/sh
# Writes FOLDER/Commit.swift with the commit of PACKAGE, unless it is up to date: commit.sh PACKAGE FOLDER
# Set WXKEEPER_COMMIT when building outside a repository.
set -u
package=$1
folder=$2

commit=${WXKEEPER_COMMIT:-}
if [ -z "$commit" ] && [ -e "$package/.git" ] && commit=$(git -C "$package" rev-parse --short=12 HEAD 2>/dev/null); then
    changes=$(git -C "$package" --no-optional-locks status --porcelain 2>/dev/null)
    [ -z "$changes" ] || commit=$commit-modified
fi
case $commit in
'' | *[!0-9a-z-]*) commit=unknown ;;
esac

text="/// The commit that this program was built from.
enum Commit {
    static let id = \"$commit\"
}"
mkdir -p "$folder"
[ "$(cat "$folder/Commit.swift" 2>/dev/null)" = "$text" ] || printf '%s\n' "$text" >"$folder/Commit.swift"
