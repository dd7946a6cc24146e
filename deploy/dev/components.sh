#!/usr/bin/env bash
# Describes the third-party code in a release build. Run it on the machine that built the program.
#
#   deploy/dev/components.sh sbom PROGRAM     Prints a CycloneDX SBOM for the program and its image.
#   deploy/dev/components.sh licenses         Prints the licences of all that is linked statically.
#
# A scanner would miss most of this, because it is linked in and the image has no package database. Both lists have
# every Swift package that the build resolves, including a few that are not linked.
set -euo pipefail
shopt -s inherit_errexit
program=${2:+$(realpath "$2")}
cd "$(dirname "$0")/../.."

toolchain=$(swiftc -print-target-info | jq --raw-output .paths.runtimeResourcePath)/../..
boringssl=.build/checkouts/swift-nio-ssl/Sources/CNIOBoringSSL
llhttp=.build/checkouts/swift-nio/Sources/CNIOLLHTTP

# find_text PATTERN [PATH]: prints the matches of a Perl regular expression, and fails if there is none.
find_text() {
    if ! grep --recursive --no-filename --only-matching --perl-regexp "$1" "${2:--}"; then
        echo "cannot find $1 in ${2:-the input}; update $0" >&2
        return 1
    fi
}

# The next three functions print "NAME VERSION PURL" for each component.

list_embedded_code() {
    local version project
    version=$(swiftc --version 2>&1 | find_text 'Swift version \K[\d.]+')
    echo "swift-runtime $version pkg:github/swiftlang/swift@swift-$version-RELEASE"
    for project in corelibs-foundation corelibs-libdispatch experimental-string-processing foundation foundation-icu; do
        echo "swift-$project $version pkg:github/swiftlang/swift-$project@swift-$version-RELEASE"
    done

    # GRDB needs all of Foundation, which has ICU in it.
    version=$(find_text '#define U_ICU_VERSION "\K[\d.]+' "$toolchain/lib/swift_static/_foundation_unicode")
    echo "icu $version pkg:generic/icu@$version"

    version=$(find_text 'revision \K\w+' "$boringssl/hash.txt")
    echo "boringssl $version pkg:github/google/boringssl@$version"

    version=$(find_text '#define LLHTTP_VERSION_\w+ \K\d+' "$llhttp" | paste --serial --delimiters=.)
    echo "llhttp $version pkg:github/nodejs/llhttp@v$version"
}

list_swift_packages() {
    jq --raw-output '.pins[]
        | (.location | ltrimstr("https://") | rtrimstr(".git")) as $repository
        | "\(.identity) \(.state.version) pkg:swift/\($repository)@\(.state.version)"' Package.resolved
}

list_debian_packages() {
    local library vendor release
    # The first two are linked statically.
    local packages=(libhiredis-dev libyaml-dev ca-certificates)
    for library in $(ldd "$program" | grep --only-matching '/[^ ]*'); do
        # dpkg may know a library under /lib or /usr/lib, so search by its name. It prints "PACKAGE:ARCH: PATH".
        packages+=("$(dpkg-query --search "*/$(basename "$(realpath "$library")")" | sed --quiet '1s/:.*//p')")
    done

    vendor=$(sh -c '. /etc/os-release; echo "$ID"')
    # Debian testing has no version number.
    release=$(sh -c '. /etc/os-release; echo "${VERSION_ID:-$VERSION_CODENAME}"')
    dpkg-query --show --showformat '${Package} ${Version} ${source:Package}\n' "${packages[@]}" |
        jq --raw-input --raw-output --arg vendor "$vendor" --arg distro "$vendor-$release" '
            split(" ") as [$name, $version, $source]
            | "\($name) \($version) "
                + @uri "pkg:deb/\($vendor)/\($name)@\($version)?distro=\($distro)&upstream=\($source)"'
}

print_sbom() {
    {
        list_embedded_code
        list_swift_packages
        list_debian_packages
    } | jq --null-input --raw-input --arg version "$("$program" --version)" '{
        bomFormat: "CycloneDX",
        specVersion: "1.5",
        version: 1,
        metadata: {component: {type: "application", name: "wxkeeper", $version}},
        components: [inputs | split(" ") | {type: "library", name: .[0], version: .[1], purl: .[2]}]
    }'
}

# print_section TITLE FILE
print_section() {
    printf '\n==== %s ====\n\n' "$1"
    cat "$2"
}

print_licenses() {
    local file library
    print_section 'The Swift runtime, standard library, Foundation and Dispatch' "$toolchain/share/swift/LICENSE.txt"

    # NIOSSL leaves out BoringSSL's licence file. The sources name their authors, and the licence that we use too.
    find_text 'Licensed under the Apache License, Version 2\.0' "$boringssl/ssl" >/dev/null
    find_text '^\W*\KCopyright (\(c\) )?\d.*' "$boringssl" | sort --unique | print_section BoringSSL -
    sed '/END OF TERMS/q' LICENSE

    print_section llhttp "$llhttp/LICENSE"
    for file in .build/checkouts/*/{LICENSE,NOTICE}*; do
        print_section "${file#.build/checkouts/}" "$file"
    done
    for library in libhiredis libicu libyaml; do
        print_section "$library" "/usr/share/doc/$library-dev/copyright"
    done
}

case ${1:-} in
sbom) print_sbom ;;
licenses) print_licenses ;;
*)
    echo "usage: deploy/dev/components.sh sbom PROGRAM | licenses" >&2
    exit 64
    ;;
esac
