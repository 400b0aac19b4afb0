#!/usr/bin/env bash
# Runs Maven on a JDK 25. The compiler then runs inside Maven's JVM and warms up once, not twice for each module.
# Without an installed Maven 3.10, it fetches the one of .mvn/wrapper/maven-wrapper.properties.
set -euo pipefail
cd "$(dirname "$0")"
JAVA_HOME=$(scripts/jdk)
export JAVA_HOME MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}"
if [[ $(mvn --quiet --version 2>/dev/null) != 3.1[0-9].* ]]; then
  . .mvn/wrapper/maven-wrapper.properties
  PATH=$(scripts/download "$distributionUrl" "$distributionSha256Sum")/bin:$PATH
fi
exec ${MAVEN:-mvn --batch-mode --no-transfer-progress} "$@"
