# Functions of the scripts that build or test releases. They run in the root of the checkout.

# has_commit COMMIT: fails in a source archive or a shallow clone.
has_commit() {
    [ -e .git ] && git cat-file -e "$1^{commit}" 2>/dev/null
}

# extract COMMIT FOLDER: replaces the folder by the files of the commit.
extract() {
    rm -rf "$2"
    mkdir -p "$2"
    git archive "$1" | tar -x -C "$2"
}

# isolated_repository FOLDER: creates a local Maven repository that shares everything but Reknit with the user's.
isolated_repository() {
    local shared=$HOME/.m2/repository each
    rm -rf "$1"
    mkdir -p "$1/dev"
    for each in "$shared"/* "$shared"/dev/*; do
        case ${each#"$shared"/} in
            dev | dev/reknit) ;;
            *) [ ! -d "$each" ] || ln -s "$each" "$1/${each#"$shared"/}" ;;
        esac
    done
}

# gradle_home: installs Gradle and prints its folder; prints nothing without micromamba. The Gradle plugin is built only
# against an installed Gradle. Only -Pslow runs that Gradle.
gradle_home() {
    local version=9.3.1
    local home=$PWD/target/gradle/share/gradle-$version
    command -v micromamba >/dev/null || return 0
    [ -d "$home" ] || micromamba create -qy --no-deps -p "$PWD/target/gradle" -c conda-forge "gradle=$version" >&2 || return
    echo "$home"
}

# logged FILE COMMAND...: writes the output of the command to the file, and prints its errors if it fails.
logged() {
    local log=$1
    shift
    "$@" >"$log" 2>&1 || {
        tail -n 60 "$log" >&2
        echo "The whole output is in $log." >&2
        return 1
    }
}

# last_release COLUMN: prints the number (1), the commit (2) or the store format (3) of the last release.
last_release() {
    awk -v column="$1" '!/^#/ && NF { value = $column } END { print value }' api/releases.txt
}
