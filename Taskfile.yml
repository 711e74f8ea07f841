# Development tasks: `go tool task --list`. The tasks for the running stack are also
# commands of pangea too, which needs no Task.
version: '3'

set: [errexit, pipefail]
silent: true

vars:
  BIN: '{{.ROOT_DIR}}/.pangea/bin'
  NPM_CI: npm ci --ignore-scripts --no-audit --no-fund --loglevel error --prefer-offline --fetch-retries 0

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
    desc: Compare the write speed of HEAD by turns with releases, or with the commit in PANGEA_BASELINE; 7 minutes
    cmds:
      - go test -tags speed -count 1 -timeout 30m -v -run Speed_ ./lab/load {{.CLI_ARGS}}

  # --- experiments on a fresh stack; each leaves a record in docs/results

  exp:all:
    desc: 'Run all experiments, and write the consistency ledger: `task exp:all -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp all {{.CLI_ARGS}}']

  ledger:
    desc: Write docs/ledger.md, what each data class promises, costs and loses, from the records
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp ledger {{.CLI_ARGS}}']

  exp:lag:
    desc: 'Raise the load until the lag of each link grows, and find where: `task exp:lag -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp lag {{.CLI_ARGS}}']

  exp:soak:
    desc: 'Run a load for 30 min, and check that neither lag nor memory rises: `task exp:soak -- -rate 8000`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp soak {{.CLI_ARGS}}']

  exp:catchup:
    desc: 'Cut a link for 10 min under load, and measure how fast it catches up: `task exp:catchup -- -rounds 1`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp catchup {{.CLI_ARGS}}']

  exp:latency:
    desc: 'Time local writes against claims of handles with a remote owner: `task exp:latency -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp latency {{.CLI_ARGS}}']

  exp:alone:
    desc: 'Time local reads and writes of a region that has the machine to itself: `task exp:alone -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp alone {{.CLI_ARGS}}']

  exp:lww:
    desc: 'Fire conflicting writes at profiles, and count what last-writer-wins loses: `task exp:lww -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp lww {{.CLI_ARGS}}']

  exp:crdt:
    desc: 'Fire conflicting writes at every class, and show what each keeps: `task exp:crdt -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp crdt {{.CLI_ARGS}}']

  exp:failover:
    desc: 'Kill eu under load, many times, and measure how long clients get no response: `task exp:failover -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp failover {{.CLI_ARGS}}']

  exp:ownership:
    desc: 'Take down the owners of handles, and measure the failover time: `task exp:ownership -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp ownership {{.CLI_ARGS}}']

  exp:members:
    desc: 'Add, lose and remove regions under load, and measure lost writes and failed requests: `task exp:members -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp members {{.CLI_ARGS}}']

  exp:records:
    desc: 'List, delete and expire many records under load, and check that nothing is left: `task exp:records -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp records {{.CLI_ARGS}}']

  exp:once:
    desc: 'Place orders while regions fail, with and without atomic batches, and count each: `task exp:once -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp once {{.CLI_ARGS}}']

  exp:feed:
    desc: 'Write with and without 10,000 watchers of the feed, and cut off a slow one: `task exp:feed -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp feed {{.CLI_ARGS}}']

  exp:loss:
    desc: 'Kill and destroy regions under load, and measure what is lost of each class: `task exp:loss -- -rounds 2`'
    aliases: [loss]
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp loss {{.CLI_ARGS}}']

  exp:residency:
    desc: 'Write records pinned to eu, inject faults, and search the other regions for them: `task exp:residency -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp residency {{.CLI_ARGS}}']

  exp:stock:
    desc: 'Sell a stock while a region is cut off, beside a counter and handles: `task exp:stock -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp stock {{.CLI_ARGS}}']

  exp:erasure:
    desc: 'Erase people while regions fail, and search every region for what is left: `task exp:erasure -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp erasure {{.CLI_ARGS}}']

  exp:partition:
    desc: 'Cut us and eu apart under conflicting writes, heal, and measure: `task exp:partition -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp partition {{.CLI_ARGS}}']

  exp:ryw:
    desc: 'Read one''s own writes, pinned to a region and hopping: `task exp:ryw -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp ryw {{.CLI_ARGS}}']

  exp:causal:
    desc: 'Deliver writes before their dependencies, with and without the causal wait: `task exp:causal -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp causal {{.CLI_ARGS}}']

  exp:failback:
    desc: 'Bring a killed region back under load, and check for stale reads and lost writes: `task exp:failback -- -short`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp failback {{.CLI_ARGS}}']

  exp:scale:
    desc: 'Measure throughput and p99 against rate, regions, rows and size of values: `task exp:scale -- -curve rows`'
    deps: [build]
    cmds: ['"{{.BIN}}/pangea" exp scale {{.CLI_ARGS}}']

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
          { n++; if (tty) printf "\rcompiling: %d packages", n; else if (n % 100 == 0) print "compiling: " n " packages"; fflush() }
          END { if (tty && n) print "" }'
        for name in region router gen chaos lab toxiproxy-server; do ln -sf pangea "{{.BIN}}/$name"; done

  dist:
    desc: Make an archive and a Debian package, in dist/
    cmds: [packaging/build]

  release:
    desc: Make all archives and packages, the image, the chart and their checksums, in dist/ or the folder after --; docs/releases.md
    cmds:
      - task: node
      - packaging/release {{.CLI_ARGS}}

  test:
    desc: Run the tests, most of them with the race detector; installs what they need
    cmds: ['./test {{.CLI_ARGS}}']

  test:race:
    desc: Run the tests of whole regions with the race detector too; 15 minutes
    cmds: [./test ./node]

  test:experiments:
    desc: Run short versions of the experiments, and check that their claims hold; 6 minutes
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - go test -tags experiments -count 1 -timeout 20m -run 'Experiment|Loss|Mesh' ./lab ./lab/pglogical {{.CLI_ARGS}}

  test:boards:
    desc: Check the dashboards against Grafana's types, and run their queries in a real Prometheus, on a stack under load and faults; fetches both
    deps: [build]
    cmds:
      - task: node
      - task: board-types
      - '"{{.BIN}}/pangea" postgres'
      - go test -tags boards -count 1 -timeout 10m ./local/prometheus
      - go test -tags boards -count 1 -timeout 20m ./dashboards {{.CLI_ARGS}}

  test:upgrade:
    desc: Upgrade a running stack of each release to this build, region after region, under load; 5 to 15 minutes
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - go test -tags upgrade -count 1 -timeout 20m -v ./tests/upgrade

  test:erase:
    desc: Follow `pangea erase --wait` to its end, in a world whose third region is away at first; 1 minute
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - go test -tags erase -count 1 -timeout 10m -run WaitsUntilDone ./local {{.CLI_ARGS}}

  test:expiry:
    desc: Run a rate limiter in three regions for five minutes, and let 500,000 rows expire beside 500 writes/s; 15 minutes, on an idle machine
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - go test -tags expiry -count 1 -timeout 40m -v ./tests/expiry {{.CLI_ARGS}}

  test:records:
    desc: Update one profile from 16 clients, page a set of a million, and claim 100,000 handles in batches; on an idle machine
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - go test -tags records -count 1 -p 1 -timeout 30m -v -run '^TestUpdate|AtScale' ./client ./node ./region/store {{.CLI_ARGS}}

  test:indexes:
    desc: Build and query an index of a million records (or PANGEA_INDEX_RECORDS), and time writes with 0, 1 and 3 indexes; on an idle machine
    cmds:
      - go run ./local/postgres/ensure
      - go test -tags indexes -count 1 -timeout 30m -v -run IndexSpeed ./node {{.CLI_ARGS}}

  test:migrate:
    desc: Run the commands of docs/migrate.md, kill imports, and import 200,000 users (or PANGEA_MIGRATE_USERS); on an idle machine with psql
    cmds:
      - go run ./local/postgres/ensure
      - go test -tags migrate -count 1 -timeout 30m -v ./tests/migrate {{.CLI_ARGS}}

  test:clients:
    desc: Play the same faults with the Go, TypeScript and Python clients, install their packages, and test examples/social in three regions
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - PANGEA_BIN="{{.BIN}}/pangea" .ci/clients slow
      - PANGEA_BIN="{{.BIN}}/pangea" go test -tags clients -count 1 -timeout 20m ./clients/conformance {{.CLI_ARGS}}

  test:overload:
    desc: Give a region and a router ten times the usual connections, sizes and rate, with and without TLS; 3 minutes, on an idle machine with Linux
    deps: [build]
    cmds:
      - '"{{.BIN}}/pangea" postgres'
      - go test -tags overload -count 1 -timeout 15m -v ./tests/overload {{.CLI_ARGS}}

  test:versions:
    desc: Run the tests of databases with Postgres 16 to 18, and those of clusters with older servers of NATS; fetches all; 8 minutes; needs micromamba
    cmds: [local/postgres/versions, region/stream/versions]

  test:install:
    desc: Install Pangea in three ways, and run a world with each; 3 minutes or so, as root on Debian with systemd
    cmds:
      - go run ./local/postgres/ensure
      - go test -tags install -count 1 -timeout 15m -v ./packaging {{.CLI_ARGS}}

  test:guide:
    desc: Run the commands of docs/deploy.md and docs/operations.md on hosts made of namespaces; fetches Debian once; 15 minutes, as root on Debian
    cmds: ['go test -tags guide -count 1 -timeout 40m -v ./packaging/guide {{.CLI_ARGS}}']

  test:chart:
    desc: Install the Helm chart in a real API server, and run its pods from the image on hosts made of namespaces; needs micromamba, as root on Debian
    cmds:
      - go run ./local/postgres/ensure
      - go test -tags chart -count 1 -timeout 30m -v ./packaging/chart {{.CLI_ARGS}}

  test:compose:
    desc: Run the containers on stand-ins of their images, inject and heal faults; fetches Docker on Debian
    deps: [build]
    cmds: [compose/test/run]

  test:browser:
    desc: Test the live console in Chromium, the feed also in Firefox, and the API with clients of other languages; installs what is missing, and takes pictures
    cmds:
      - task: node
      - task: console
      - |
        if ! git diff --exit-code --stat dashboards/console/dist; then
          echo "the console's charts were not current: commit them as they are now" >&2
          exit 1
        fi
      - cd dashboards/console && {{.NPM_CI}}
      - task: build
      - go test -tags browser -count 1 -timeout 30m ./dashboards/console/browser {{.CLI_ARGS}}

  test:shop:
    desc: Run the steps of docs/tutorial.md, and drive examples/shop in Chromium; after --, -pictures "$PWD/docs/images" takes the tutorial's picture
    cmds:
      - go test -tags shop -count 1 -timeout 20m ./examples/shoptest {{.CLI_ARGS}}

  fuzz:
    desc: Run each fuzz target for ten minutes, or for the time after --
    cmds:
      - |
        git grep -o '^func Fuzz[A-Za-z]*' -- '*_test.go' | while IFS=: read -r file target; do
          go test "./$(dirname "$file")" -run '^$' -fuzz "^${target#func }\$" -fuzztime {{.CLI_ARGS | default "10m"}} || exit 1
        done

  test:typescript:
    desc: Generate a client in TypeScript and run the first five minutes with it; fetches Node
    deps: [build]
    cmds:
      - task: node
      - cd region/openapi/typescript && {{.NPM_CI}}
      - region/openapi/typescript/run "{{.BIN}}/pangea"

  check:
    desc: Run what CI runs, lint and test; promtool, which checks the alerts, is in test:boards
    cmds:
      - task: lint
      - task: test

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
      - '{{.NPM_CI}}'
      - node build.js

  # npm provides the chart library and the accessibility checker.
  node:
    internal: true
    status: [command -v node, command -v npm]
    cmds:
      - |
        if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
          echo "this needs Node 18 or newer, with npm: install it" >&2
          exit 1
        fi
        echo "installing Node with apt-get"
        export DEBIAN_FRONTEND=noninteractive
        apt-get update -q >/dev/null
        apt-get install -q -y --no-install-recommends nodejs npm >/dev/null

  board-types:
    internal: true
    dir: dashboards/types
    cmds:
      - '{{.NPM_CI}}'
      - node check.js
