# The commands of the project. `make run` and `make test` are all that a newcomer needs;
# with Rust and Node.js in place, both install what is missing (Debian packages, as root or through sudo).

SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help

# What the node needs to build, speak, read PDF and fax, and what the tests and benchmarks use as peers.
RUN_PACKAGES   := cmake pkg-config espeak-ng sox libsox-fmt-mp3 poppler-utils poppler-data libspandsp2
TEST_PACKAGES  := $(RUN_PACKAGES) sip-tester baresip-core opus-tools prometheus prometheus-alertmanager \
                  shellcheck dnsmasq-base uidmap iproute2 iptables libfaketime chromium-headless-shell procps xz-utils mmdebstrap systemd openssl pebble \
                  kamailio kamailio-tls-modules kamailio-websocket-modules rtpengine-daemon linphone-cli postgresql pgbouncer mariadb-server-core \
                  dovecot-imapd dovecot-submissiond python3-venv fonts-wqy-zenhei fontconfig img2pdf libtiff-tools \
                  libreoffice-writer-nogui libreoffice-calc-nogui libreoffice-impress-nogui tesseract-ocr tesseract-ocr-chi-sim \
                  sqlite3 default-jre-headless coturn tinyproxy-bin nginx
PACK_PACKAGES  := $(RUN_PACKAGES) binutils xz-utils python3
IMAGE_PACKAGES := $(PACK_PACKAGES) buildah mmdebstrap openssl prometheus iproute2 procps uidmap python3
BENCH_PACKAGES := $(TEST_PACKAGES) etcd-server
DRILL_PACKAGES := $(RUN_PACKAGES) iproute2 iptables libfaketime

SUDO := $(shell [ "$$(id -u)" = 0 ] || echo sudo)
define install
	@missing=""; for package in $(1); do \
	  dpkg-query -W -f='$${Status}' $$package 2>/dev/null | grep -q 'install ok installed' || missing="$$missing $$package"; \
	done; \
	if [ -n "$$missing" ]; then \
	  echo "installing:$$missing"; \
	  $(SUDO) apt-get update -qq; \
	  $(SUDO) env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $$missing >/dev/null; \
	fi
endef

# The pages of the desk, which the program contains.
DESK         := web/desk/dist/pages/index.html.gz
DESK_SOURCES := $(shell find web -type f -not -path 'web/manual/*' -not -path '*/node_modules/*' -not -path '*/dist/*')
# So does the manual's website. A folder is a source too, because it may have lost a page.
MANUAL         := web/manual/dist/pages/index.html.gz
MANUAL_SOURCES := $(shell find docs) $(wildcard *.md web/manual/*.js web/manual/static/*)
# npm writes this file at the end of an installation.
INSTALLED    := node_modules/.package-lock.json

TARGET := $(or $(CARGO_TARGET_DIR),target)
# The API's client generator, and the linters of Python.
PYTHON := $(TARGET)/openapi
# It is compiled only on a machine that has no cargo-nextest.
NEXTEST_VERSION := 0.9.143

.PHONY: help build release run package image test test-containers test-long check test-build test-packages test-tools speech-models pipecat openapi generated \
        lint lint-web lint-rust lint-scripts screenshots bench bench-build bench-dialogues drill drill-day drill-long fuzz

help:
	@echo "make run    build and start a complete single node on loopback"
	@echo "make release  build a fully optimised program, which takes twice as long"
	@echo "make test   every check: format, lints, unit tests, simulation, real peers"
	@echo "make check  lint and test only what your changes touch; BASE=COMMIT says since when"
	@echo "make test-long  make test, with the repetitions that it leaves out"
	@echo "make lint   only formats, lints and types, of Rust and of the desk"
	@echo "make package  a Debian package, an archive, checksums and a list of licences, in target/package"
	@echo "make image  a container image, with docker or podman; IMAGE=NAME:TAG names it, PACKAGES=… adds Debian packages"
	@echo "make test-containers  test the image's steps, the Compose files and the Helm chart; needs micromamba"
	@echo "make generated  write schemas, clients, the references of the configuration and of errors, and the chart's files"
	@echo "make openapi  validate the API with openapi-generator, and run a generated client against a node"
	@echo "make pipecat  install Pipecat, and test it as an external voice bot"
	@echo "make bench  every benchmark of speed on one build; the output of each is kept in target/bench"
	@echo "make bench-build  measure how long building and testing take"
	@echo "make bench-dialogues  how well the bot understands, on public sets and with simulated customers; OPTIONS=--help says more"
	@echo "make drill  kill, freeze and cut off nodes of a real cluster, ten rounds of each kind; the"
	@echo "            table and the report are in target/drills"
	@echo "make drill-day  two hours of all kinds of work at once, with faults, a backup and an upgrade"
	@echo "make drill-long  drills for hours, a million messages, and more seeds"
	@echo "make screenshots  pictures of the desk for docs/screens"
	@echo "make fuzz   coverage-guided and mutation runs of the parsers, random changes of audio streams, and a million events of each strategy"

release:
	$(call install,$(RUN_PACKAGES))
	$(MAKE) --no-print-directory $(DESK) $(MANUAL)
	cargo build --release --locked $(BUILD_OPTIONS)

build: BUILD_OPTIONS := --config .cargo/quick.toml
build: release

run: build
	exec $${CARGO_TARGET_DIR:-target}/release/tandem run

%/$(INSTALLED): %/package-lock.json
	npm --prefix $* ci --no-audit --no-fund

$(DESK): $(DESK_SOURCES) web/client/$(INSTALLED) web/desk/$(INSTALLED)
	npm --prefix web/desk run build

$(MANUAL): $(MANUAL_SOURCES) web/manual/$(INSTALLED)
	npm --prefix web/manual run build

# Packed relocations save 5 MB, and need the C library of Debian 12.
package:
	$(call install,$(PACK_PACKAGES))
	$(MAKE) --no-print-directory $(DESK) $(MANUAL)
	cargo rustc --profile dist --locked --bin tandem -- -Clink-arg=-Wl,-z,pack-relative-relocs
	packaging/build $(TARGET)/dist/tandem target/package

IMAGE ?= tandem
image: package
	version=$$($(TARGET)/dist/tandem --version | cut -d' ' -f2); \
	  packaging/image target/package/tandem_"$$version"_*.deb $(IMAGE) $(if $(PACKAGES),--build-arg PACKAGES="$(PACKAGES)")

# Not part of `make test`, because Debian has neither Helm nor Kubernetes. No container runs.
test-containers: $(TARGET)/kubernetes/installed
	$(call install,$(IMAGE_PACKAGES))
	. tests/env; cargo build --workspace --locked --test tidy
	. tests/env; export PATH=$(abspath $(<D))/bin:$$PATH; \
	  tests/isolate python3 -B tests/containers/compose.py; \
	  tests/isolate python3 -B tests/containers/chart.py; \
	  tests/isolate --host-network python3 -B tests/containers/image.py

$(TARGET)/kubernetes/installed:
	@command -v micromamba >/dev/null || { echo "This needs micromamba on PATH, to install Helm, Kubernetes and Compose from conda-forge."; exit 1; }
	micromamba create --yes --quiet --prefix $(abspath $(@D)) --channel conda-forge \
	  kubernetes-helm=4.2 kubernetes-server=1.34 kubernetes-client=1.34 etcd docker-compose=5
	touch $@

# Each of these tests compares a file with the types that it is made of, or writes it.
generated:
	. tests/env; TANDEM_WRITE_DOCS=1 cargo test --workspace --locked --lib -- features::
	. tests/env; TANDEM_WRITE_DOCS=1 cargo test --workspace --locked --test protocol
	npm --prefix web/client ci --no-audit --no-fund
	npm --prefix web/client run generate
	npm --prefix web/desk run generate
	cp packaging/container/cluster.toml grafana/{alerts.yml,dashboard.json} packaging/helm/tandem/files

lint: lint-web lint-rust lint-scripts
	tests/licences

lint-web: web/$(INSTALLED) web/client/$(INSTALLED) web/desk/$(INSTALLED) web/manual/$(INSTALLED)
	npm --prefix web run lint
	web/desk/node_modules/.bin/tsc --project web/manual
	npm --prefix web/desk run types -- --incremental --tsBuildInfoFile $(abspath $(TARGET))/desk.tsbuildinfo

# Clippy is the compiler here (tests/clippy-rustc), so this also builds the program, its tests and its benchmarks.
lint-rust:
	cargo fmt --all -- --check
	. tests/env; cargo build --workspace --all-targets --locked

lint-scripts: $(PYTHON)/installed
	$(call install,shellcheck)
	shellcheck --external-sources .ci/run tests/{check,clippy-rustc,env,isolate,run} packaging/{image,container/entrypoint}
	$(PYTHON)/bin/ruff check --quiet --no-cache examples/python tests/openapi tests/containers tests/summary.py benches/dialogues
	$(PYTHON)/bin/mypy --strict --cache-dir $(PYTHON)/types tests/containers tests/summary.py benches/dialogues

test: test-build
	tests/run

# The same tests with the repetitions that `make test` leaves out.
test-long: export TANDEM_LONG := 1
test-long: test

check: test-packages
	tests/check $(BASE)

# Downloads mostly wait, so the compiler works beside them.
# The inner `make` is not $(MAKE), because `make -n` would then run the whole line.
test-build: test-packages
	make --no-print-directory lint-rust & trap wait EXIT; make --no-print-directory test-tools; wait $$!
	$(MAKE) --no-print-directory speech-models

# All that needs sudo comes first. With the higher limit, tests that measure audio may raise their priority.
test-packages:
	$(call install,$(TEST_PACKAGES))
	$(if $(SUDO),$(SUDO) prlimit --pid $$PPID --nice=30 || echo "Tests that measure audio will run at normal priority.")
	@cargo nextest --version >/dev/null 2>&1 || cargo install --locked cargo-nextest@$(NEXTEST_VERSION)

test-tools: lint-web lint-scripts $(DESK) $(MANUAL) crates/channels/tests/sms/$(INSTALLED) $(TARGET)/s3/installed

$(PYTHON)/installed: tests/openapi/requirements.txt
	$(call install,python3-venv)
	python3 -m venv $(PYTHON)
	$(PYTHON)/bin/pip install --quiet --disable-pip-version-check --requirement $<
	touch $@

# The S3 server of the tests. Debian has none that is quick to set up.
$(TARGET)/s3/installed: tests/support/s3-server.txt
	python3 -m venv --clear $(@D)
	$(@D)/bin/pip install --quiet --disable-pip-version-check --no-compile --requirement $<
	touch $@

# About 900 MB, downloaded once. The smallest model that understands Chinese menus serves both passes. It needs a built program.
speech-models:
	program=$${TANDEM:-}; . tests/env; \
	  "$${program:-$$TANDEM}" speech install --models "$$TANDEM_SPEECH_MODELS" --live base --accurate base --no-voices --no-embedding && \
	  "$${program:-$$TANDEM}" speech install --models "$$TANDEM_SPEECH_MODELS-embedding" --only-embedding

# Not part of `make test`, because Pipecat and its dependencies are large.
pipecat:
	python3 -m venv target/pipecat
	target/pipecat/bin/pip install --quiet --disable-pip-version-check --requirement tests/pipecat/requirements.txt
	tests/run rust --run-ignored all speech::outside_bot

openapi: $(PYTHON)/installed
	$(call install,$(RUN_PACKAGES) default-jre-headless)
	. tests/env; cargo build --workspace --locked --test tidy
	tests/run openapi

# Chinese needs a font that a server does not have.
screenshots:
	$(call install,$(TEST_PACKAGES))
	cargo build --locked
	$(MAKE) --no-print-directory $(DESK) $(MANUAL)
	. tests/env; npm --prefix web/desk run screens

bench:
	$(call install,$(BENCH_PACKAGES))
	$(MAKE) --no-print-directory $(DESK) $(MANUAL)
	benches/run

bench-build:
	benches/build

$(TARGET)/baseline/installed: benches/dialogues/requirements.txt
	$(call install,python3-venv)
	python3 -m venv --clear $(@D)
	$(@D)/bin/pip install --quiet --disable-pip-version-check --requirement $<
	touch $@

# PROGRAM=PATH measures that program instead of a new release build. SETS=FOLDER has the public sets that
# benches/dialogues/sets.py names, and RECORDINGS=FOLDER the recordings that crates/speech/benches/speech.rs describes.
bench-dialogues: $(if $(PROGRAM),,release) $(TARGET)/baseline/installed
	$(call install,$(RUN_PACKAGES) iproute2 uidmap)
	tests/isolate $(TARGET)/baseline/bin/python -B benches/dialogues/run.py $(or $(PROGRAM),$(TARGET)/release/tandem) \
	  --half held-out $(if $(SETS),--sets $(SETS)) $(OPTIONS)
ifdef RECORDINGS
	cargo bench --locked -p tandem-speech --bench speech -- $(abspath $(RECORDINGS)) live
else
	@echo "| characters lost in live Chinese | skipped without RECORDINGS |"
endif

# 100 calls over all phases. Ten rounds of `commands` are 1,000,000 acknowledged commands.
# A round needs about one core. With more rounds than cores, the simulated phones stall, and report that as lost audio.
DRILL := TANDEM_OTHER=target/release/tandem-next target/release/tandem drill all --calls 100 --side-by-side 2

# What is drilled, and the build that it is upgraded to.
.PHONY: drilled
drilled:
	$(call install,$(DRILL_PACKAGES))
	cargo build --release --locked --features next-version
	cp target/release/tandem target/release/tandem-next
	cargo build --release --locked

drill: drilled
	$(DRILL) --rounds $${TANDEM_ROUNDS:-10} --output target/drills

drill-day: drilled
	target/release/tandem drill day --minutes 120 --fast --other target/release/tandem-next --output target/drill-day

# A hundred rounds of the faults that the promises are about, twenty of everything else.
MANY := leading-node-killed leading-node-frozen leading-node-cut-off node-frozen node-cut-off \
        leader-killed leader-frozen leader-cut-off

drill-long: drilled
	$(call install,dovecot-imapd dovecot-submissiond)
	$(DRILL) --rounds 20 $(addsuffix =100,$(MANY)) --output target/drills-long
	TANDEM_MESSAGES=$${TANDEM_MESSAGES:-1000000} TANDEM_BIN=$(CURDIR)/target/release/tandem \
	  cargo test --locked --test nodes channels::storm -- --nocapture
	TANDEM_SEEDS=$${TANDEM_SEEDS:-5000} cargo test --release --locked -p chaos-tests

fuzz:
	fuzz/run $${TANDEM_FUZZ_SECONDS:-60}
	TANDEM_MUTATIONS=$${TANDEM_MUTATIONS:-5000000} cargo test --release --locked -p tandem-sip -p tandem-modem -p tandem-cluster -p tandem-center
	TANDEM_MUTATIONS=$${TANDEM_MUTATIONS:-1000000} TANDEM_SEEDS=$${TANDEM_SEEDS:-200} cargo test --release --locked -p tandem-work-orders --lib
	TANDEM_MESSAGES=$${TANDEM_MESSAGES:-100000} cargo test --release --locked -p tandem-conversations --lib tests::stress
	TANDEM_SEEDS=$${TANDEM_SEEDS:-5000} cargo test --release --locked -p tandem-media --lib port::tests::changes
	TANDEM_SEEDS=$${TANDEM_SEEDS:-200} cargo test --release --locked -p tandem-reports --lib tests::days
	TANDEM_SEEDS=$${TANDEM_SEEDS:-200000} cargo test --release --locked -p tandem-understanding --lib tests::any_message
	TANDEM_SEEDS=$${TANDEM_SEEDS:-20} cargo test --release --locked --test nodes objects::turnover
	EVENTS=$${EVENTS:-1000000} cargo test --release --locked -p tandem-center --test it distribution::
	TANDEM_ATTEMPTS=$${TANDEM_ATTEMPTS:-10000000} cargo test --release --locked -p tandem-dialer --test it guards::
