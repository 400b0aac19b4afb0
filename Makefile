CLANG_FORMAT ?= clang-format-16
CPP := $(shell find diagon-jna/src -name '*.cpp' -o -name '*.h' 2>/dev/null)

.PHONY: help docs generate run build test test-full test-arm64 spark dist bench bench-vectors bench-knn bench-hybrid bench-cluster bench-replicas bench-replay bench-quality bench-rest bench-logs bench-scripts bench-snapshots bench-indices images instructions coverage sanitize fuzz format check clean

# Builds, starts a cluster and shows searches
# RUN: --secure turns on TLS and logins
run:
	@scripts/run $(RUN)

# Lists the targets
help:
	@awk '/^# / { text = text gap substr($$0, 3); gap = sprintf("\n%17s", "") } /^$$/ { text = gap = "" } \
	  /^[a-z0-9-]+:/ { sub(/:.*/, ""); printf "%-16s %s\n", $$0, text }' Makefile

# Builds the documentation as a site, in target/docs/site
docs:
	scripts/prerequisites mkdocs mkdocs-material python3-pymdownx
	scripts/docs

# Builds the engine and all jars
build:
	scripts/prerequisites
	scripts/build

# OpenSearch, for the comparison of responses and speed
OPENSEARCH = ./mvnw -q -f testing/benchmarks/opensearch/pom.xml package

# The short tests, or only TEST: a Java class or a C++ file
test:
	@$(if $(TEST),scripts/test '$(TEST)',scripts/suite)

# All tests with a new seed, or only PART: units, api, cluster, stress, endurance, comparison or spark
test-full:
	@scripts/suite full $(PART)

# The C++ tests for Arm64, in an emulator
test-arm64:
	scripts/prerequisites g++-aarch64-linux-gnu qemu-user mmdebstrap
	scripts/engine Release
	diagon-jna/test-arm64

# The connector for Apache Spark, in spark/target
spark:
	./mvnw --quiet --file spark/pom.xml -Dmaven.test.skip package

# All files of a release, in target/dist. DIST: --archive builds only the archive
dist: build spark
	scripts/prerequisites patchelf unzip zip
	scripts/dist $(DIST)

# Records the number of instructions of searches, with which the tests compare
instructions:
	scripts/prerequisites valgrind
	scripts/engine Checked
	diagon-jna/test-instructions diagon-jna/target/native-Checked/diagon_instructions write
	scripts/engine Release
	diagon-jna/test-instructions diagon-jna/target/native/diagon_instructions write

# The lines that the short tests execute, by module
coverage:
	scripts/coverage

# The C++ tests with each sanitizer
sanitize:
	scripts/prerequisites
	for type in Asan Tsan; do \
	  diagon-jna/build-native diagon-jna/target/native-$$type $$type diagon-jna/target/native-$$type/lib && \
	  diagon-jna/test-native diagon-jna/target/native-$$type || exit 1; \
	done

# Fuzzes the engine
# FUZZ: seconds per fuzz target
FUZZ ?= 600
fuzz:
	scripts/prerequisites clang-16 libclang-rt-16-dev
	diagon-jna/fuzz-native diagon-jna/target/native-fuzz $(FUZZ)

BENCHMARK = "$$(scripts/jdk)/bin/java" -Xmx4g -cp 'testing/benchmarks/target/classes:testing/benchmarks/target/lib/*'

# The engine beside Lucene
# BENCH: options such as "docs=200000 classes=term,or variants=one"; see testing/benchmarks/README.md
bench: build bench-vectors
	$(BENCHMARK) --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED \
	  io.diagon.benchmarks.engine.EngineBenchmark $(BENCH)

# Vectors beside Lucene
# VECTORS: options such as "docs=100000,1000000 vectors=FILE queries=FILE"; see testing/benchmarks/README.md
bench-vectors: build
	$(BENCHMARK) --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED \
	  io.diagon.benchmarks.engine.VectorBenchmark $(VECTORS)

# The same vectors over HTTP, beside OpenSearch's k-NN plugin
bench-knn: build
	$(OPENSEARCH) -Pknn
	$(BENCHMARK) --add-modules jdk.incubator.vector io.diagon.benchmarks.rest.KnnBenchmark $(VECTORS)

# The relevance of hybrid search
# BENCH: options such as "collections=DIRECTORY,DIRECTORY models=all-minilm-l6-v2"
bench-hybrid: build
	$(BENCHMARK) io.diagon.benchmarks.quality.HybridBenchmark $(BENCH)

# The gain of 2, 4 and 8 data nodes
# BENCH: options such as "docs=1000000 nodes=1,4", or "share=0.25" for throughput; see testing/benchmarks/README.md
bench-cluster: build
	$(if $(findstring share=,$(BENCH)),$(OPENSEARCH))
	$(BENCHMARK) io.diagon.benchmarks.scale.ClusterBenchmark $(BENCH)

# The cost of a replica, and its use while a node pauses
# BENCH: options such as "docs=100000 shards=4 rates=10,50,100 warm-up=60 seconds=30 seed=42"
bench-replicas: build
	$(BENCHMARK) io.diagon.benchmarks.cluster.ReplicaBenchmark $(BENCH)

# One coordinator with the replayed responses of 100 nodes and 10,000 shards
bench-replay: build
	scripts/test ReplayBenchmark

# Searches over HTTP, beside OpenSearch
# BENCH: options such as "docs=100000 shards=4 classes=match,all queries=20"; see testing/benchmarks/README.md
bench-rest: build
	$(OPENSEARCH)
	$(BENCHMARK) io.diagon.benchmarks.rest.RestBenchmark $(BENCH)

# Five million log lines in one shard; BENCH: options such as "docs=1000000 queries=50"
bench-logs: build
	$(OPENSEARCH)
	$(BENCHMARK) io.diagon.benchmarks.rest.LogsBenchmark $(BENCH)

# WASM functions, Painless and ingest pipelines over 1,000,000 documents
bench-scripts: build
	$(OPENSEARCH)
	$(BENCHMARK) io.diagon.benchmarks.rest.ScriptBenchmark

# A snapshot and a restore of 1,000,000 documents
bench-snapshots: build
	$(OPENSEARCH)
	$(BENCHMARK) io.diagon.benchmarks.rest.SnapshotBenchmark

# 10,000 indices on one data node with the heap that it has in a container of 2 GB
bench-indices: build
	scripts/train
	$(OPENSEARCH)
	DIAGON_DATA_NODE_OPTS=-Xmx512m DIAGON_MASTER_OPTS=-Xmx384m $(BENCHMARK) io.diagon.benchmarks.rest.ManyIndicesBenchmark

# The relevance of text search
# BENCH: a directory with test collections
bench-quality: build
	$(BENCHMARK) --enable-native-access=ALL-UNNAMED io.diagon.benchmarks.quality.QualityBenchmark $(BENCH)

# Builds the three images
# IMAGES: options of scripts/images such as "--prefix registry.example/diagon- --tag 1.0"
images: build
	scripts/prerequisites unzip
	scripts/images $(IMAGES)

# Writes the pages and manifests that come from declarations in the code. Needs `scripts/build --tests`
generate:
	./mvnw --quiet test -Dnative.skip=true -Dchecks.skip -DskipTests=false -Dtests.unused=false -Dgenerated.write=true \
	  -Dtest=$$(git grep --untracked -l 'GeneratedFile\.check' -- '*Test.java' | xargs basename -s .java | paste -sd,)

# Formats Java and C++
format:
	scripts/prerequisites $(CLANG_FORMAT)
	./mvnw spotless:apply
	./mvnw --file spark/pom.xml spotless:apply
	$(CLANG_FORMAT) -i $(CPP)

# Checks the format, and compiles with all checks of Error Prone
check:
	scripts/prerequisites $(CLANG_FORMAT)
	./mvnw spotless:check
	$(CLANG_FORMAT) --dry-run --Werror $(CPP)
	scripts/columns
	scripts/lint

# Deletes the results of builds
clean:
	./mvnw clean
	rm -rf spark/target
