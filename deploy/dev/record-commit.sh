#!/bin/sh
# Writes FOLDER/Commit.swift with the commit of PACKAGE, for `wxkeeper version`. CommitPlugin runs this before a build.
#
#   record-commit.sh PACKAGE FOLDER
#
# Set WXKEEPER_COMMIT when building outside a repository.
set -u
package=$1
folder=$2

# Prints nothing if the package is not a repository of its own.
commit_from_git() {
    [ -e "$package/.git" ] || return
    hash=$(git -C "$package" rev-parse --short=12 HEAD 2>/dev/null) || return
    changes=$(git -C "$package" --no-optional-locks status --porcelain 2>/dev/null)
    if [ -n "$changes" ]; then
        echo "$hash-modified"
    else
        echo "$hash"
    fi
}

commit=${WXKEEPER_COMMIT:-$(commit_from_git)}
# The value goes into a Swift string literal, so only harmless characters are allowed.
case $commit in
'' | *[!0-9a-z-]*) commit=unknown ;;
esac

source="/// The commit that this program was built from.
enum Commit {
    static let id = \"$commit\"
}"

# Rewriting an unchanged file would make SwiftPM recompile the program.
mkdir -p "$folder"
if [ "$(cat "$folder/Commit.swift" 2>/dev/null)" != "$source" ]; then
    printf '%s\n' "$source" >"$folder/Commit.swift"
fi
