# shellcheck shell=bash
# The part that build, image and release share. It takes the output folder from their first argument,
# changes to the top of the checkout, and makes a scratch folder that is deleted at the end.
set -euo pipefail
if [[ ${1:-} == -* ]]; then
  sed -n '2,/^[^#]/s/^# \?//p' "$0" >&2 # the script's opening comment
  exit 2
fi
dist=$(realpath -m "${1:-$(dirname "$0")/../dist}")
cd "$(dirname "$0")/.."

# Two builds of a commit are equal, whatever the time, folder and locale.
umask 022
VERSION=$(sed -n 's/^const Release = "\(.*\)"$/\1/p' internal/build/build.go)
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export VERSION SOURCE_DATE_EPOCH LC_ALL=C.UTF-8 TZ=UTC CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-} -trimpath"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# The scripts that release calls inherit this folder, so each program is linked once.
export PANGEA_COMPILED=${PANGEA_COMPILED:-$work/compiled}
mkdir -p "$dist"

fail() {
  echo "$*" >&2
  exit 1
}

# compile OS ARCH FILE writes the program pangea to FILE.
compile() {
  local program=$PANGEA_COMPILED/$1_$2 count=0 line
  if [ ! -e "$program" ]; then
    echo "compiling pangea $VERSION for $1/$2"
    GOOS=$1 GOARCH=$2 go build -v -buildvcs=true -ldflags='-s -w' -o "$program" ./cmd/pangea 2>&1 |
      while IFS= read -r line; do
        if [[ $line == *[\ :]* ]]; then # a message, and not the name of a package
          echo "$line" >&2
        elif ((++count % 100 == 0)); then
          echo "  $count packages"
        fi
      done
  fi
  install -D "$program" "$3"
}

# licences OS ARCH prints the licences of all modules compiled into pangea.
licences() {
  [ ! -f LICENSE ] || cat LICENSE
  GOOS=$1 GOARCH=$2 go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}' ./cmd/pangea | sort -u |
    while read -r module version folder; do
      printf '\n--- %s %s\n\n' "$module" "$version"
      find "$folder" -maxdepth 1 -type f -iregex '.*/\(licen[cs]e\|copying\|notice\)[^/]*' | sort | xargs -r -d '\n' cat
    done
  printf '\n--- Go\n\n'
  cat "$(go env GOROOT)/LICENSE"
}

# normalize DIR gives all files in DIR the time of the commit, and the usual permissions.
normalize() {
  chmod -R u=rwX,go=rX "$1"
  find "$1" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
}

# stable_tar is tar with a fixed order, time and owner.
stable_tar() {
  tar --format=gnu --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner "$@"
}
