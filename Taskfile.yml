# Development tasks: `go tool task --list`. The tasks for the running stack are also
# commands of pangea too, which needs no Task.
version: '3'

set: [errexit, pipefail]
silent: true

vars:
  BIN: '{{.ROOT_DIR}}/.pangea/bin'

# With -trimpath, all checkouts share one build cache.
env:
  GOFLAGS: -trimpath

tasks:
  default:
    cmds: ['go tool task --list --sort none']

  # --- the local stack

  up:
    desc: Build and start everything; repeat it to restart dead processes
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" up {{.CLI_ARGS}}']

  down:
    desc: Stop everything in order; data and logs are kept
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" down {{.CLI_ARGS}}']

  status:
    desc: Show every process, its address and pid, and whether it is ready
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" status {{.CLI_ARGS}}']

  logs:
    desc: 'Show logs in the order of time: `task logs -- -f eu`, `task logs -- region-us region-eu`, or all'
    deps: [build]
    interactive: true
    cmds: ['"{{.BIN}}/pangea" logs {{.CLI_ARGS}}']

  psql:
    desc: 'Open psql on a region: `task psql -- us`, `task psql -- ap -c "select 1"`'
    deps: [build]
    interactive: true
    cmds: ['"{{.BIN}}/pangea" psql {{.CLI_ARGS}}']

  boards:
    desc: Run Prometheus on 9090 beside the stack until Ctrl-C, with the alerts; fetches it
    deps: [build]
    interactive: true
    cmds: ['"{{.BIN}}/pangea" boards {{.CLI_ARGS}}']

  clean:
    desc: Stop everything and delete all data and logs
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" clean {{.CLI_ARGS}}']

  # --- the same in containers

  compose:up:
    desc: Build and start everything in containers, on the same ports; docs/reference.md
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" compose up {{.CLI_ARGS}}']

  compose:down:
    desc: 'Stop the containers; data is kept, except with `task compose:down -- -v`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" compose down {{.CLI_ARGS}}']

  # --- load, faults, verification

  gen:
    desc: 'Put load on the stack: `task gen -- run -rate 2000 -duration 30s`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" gen {{.CLI_ARGS}}']

  chaos:
    desc: 'Inject and heal faults: `task chaos -- partition us eu`, latency, bandwidth, skew, stall, heal, kill, pause, destroy, save, restore, harm, fill, swap, await, start, play, status'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" chaos {{.CLI_ARGS}}']

  drain:
    desc: 'Before maintenance, send the clients of a region elsewhere: `task drain -- eu`, `task drain -- -undo eu`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" drain {{.CLI_ARGS}}']

  erase:
    desc: 'Erase a person in all regions: `task erase -- person/42/ cart:42 --wait`, `task erase -- --id ID`'
    deps: [build]
    interactive: true
    cmds: ['"{{.BIN}}/pangea" erase {{.CLI_ARGS}}']

  verify:
    desc: Wait until all regions have seen all writes, and compare their state
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" verify {{.CLI_ARGS}}']

  nemesis:
    desc: 'Search for faults that violate a guarantee, on fresh stacks: `task nemesis -- --duration 1h`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" nemesis {{.CLI_ARGS}}']

  # --- measuring

  bench:
    desc: 'Measure latency, lag and cost of a load on a fresh stack: `task bench -- -rate 6000 -rounds 3 -json bench.json`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" bench {{.CLI_ARGS}}']

  bench:peers:
    desc: 'Compare Pangea with a mesh of pglogical in one run of 5 min: `task bench:peers -- -rounds 1 -duration 10s`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp peers {{.CLI_ARGS}}']

  bench:stages:
    desc: 'Measure each stage of the hot path by itself: `task bench:stages -- -count 10 -bench GroupCommit | tee new.txt`, then `go tool benchstat old.txt new.txt`'
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - go test -run '^$' -bench . -benchmem -timeout 0 ./region/... ./shipper ./applier ./router ./gen/... {{.CLI_ARGS}}

  bench:commit:
    desc: Compare the write speed of HEAD by turns with releases, or with the commit in PANGEA_BASELINE; 10 minutes
    cmds: ['./test slow speed {{.CLI_ARGS}}']

  bench:targets:
    desc: Run the tests that have a target of speed, and fail if one is missed; needs an idle machine
    cmds: ['./test slow targets {{.CLI_ARGS}}']

  # --- experiments on a fresh stack; each leaves a record in docs/results

  'exp:*':
    desc: 'Run one experiment, or all: `task exp:failback`, `task exp:all -- -short`; `task exp` lists them'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp {{index .MATCH 0 | shellQuote}} {{.CLI_ARGS}}']

  exp:
    desc: List the experiments
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp --help']

  picture:soak:
    desc: 'Run the soak with the flags after --, and write docs/images/console-soak.png'
    deps: [build]
    cmds: ['dashboards/console/browser/soak {{.CLI_ARGS | default "-users 2500000 -connections 512"}}']

  loss:
    cmds: [task: 'exp:loss']

  ledger:
    desc: Write docs/ledger.md, what each data class promises, costs and loses, from the records
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp ledger {{.CLI_ARGS}}']

  # --- building and checking

  build:
    desc: Compile pangea, and toxiproxy's client, to .pangea/bin
    run: once
    cmds:
      # go build -v names each package that it compiles: hundreds at first, none later.
      - |
        mkdir -p "{{.BIN}}"
        tty=0
        if sh -c '[ -t 2 ]'; then tty=1; fi
        {
          go build -v -o "{{.BIN}}/pangea.new" ./cmd/pangea &&
          mv -f "{{.BIN}}/pangea.new" "{{.BIN}}/pangea" && # which may be a link to a program that is installed
          go build -v -o "{{.BIN}}/toxiproxy-cli" github.com/Shopify/toxiproxy/v2/cmd/cli
        } 2>&1 | awk -v tty=$tty '
          /[ :]/ { print; next }
          n == 20 { print (tty ? "\r" : "") "building pangea; the first build compiles about 500 packages, in a minute or two" }
          { n++; if (tty) printf "\rcompiling: %d packages", n; else if (n % 100 == 0) print "compiling: " n " packages"; fflush() }
          END { if (tty && n) print "" }'
        for name in region router gen chaos lab toxiproxy-server; do ln -sf pangea "{{.BIN}}/$name"; done

  dist:
    desc: Make an archive and a Debian package, in dist/
    cmds: [packaging/build]

  release:
    desc: Make all archives and packages, the image, the chart and their checksums, in dist/ or the folder after --; docs/releases.md
    cmds:
      - go run ./tests/install npm
      - packaging/release {{.CLI_ARGS}}

  test:
    desc: Run `./test full`, or `./test` with the arguments after --
    cmds: ['./test {{.CLI_ARGS | default "full"}}']

  'test:*':
    desc: 'Run a slow suite: `task test:upgrade`; `./test slow` lists them'
    cmds: ['./test slow {{index .MATCH 0 | shellQuote}} {{.CLI_ARGS}}']

  fuzz:
    desc: Run each fuzz target for ten minutes, or for the time after --
    cmds:
      - |
        git grep -o '^func Fuzz[A-Za-z]*' -- '*_test.go' | while IFS=: read -r file target; do
          go test "./$(dirname "$file")" -run '^$' -fuzz "^${target#func }\$" -fuzztime {{.CLI_ARGS | default "10m"}} || exit 1
        done

  check:
    desc: Run what CI runs
    cmds: [.ci/run]

  lint:
    desc: Check the format, and run the linters and type checkers of all languages
    cmds: [.ci/lint]

  fmt:
    desc: Format all Go files
    cmds: [go tool gofumpt -l -w .]

  console:
    desc: Build the console's charts anew; needs Node
    dir: dashboards/console/charts
    cmds:
      - npm ci --ignore-scripts --no-audit --no-fund --loglevel error --prefer-offline --fetch-retries 0
      - node build.js
