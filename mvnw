#!/usr/bin/env bash
# Runs Maven on a JDK 25. The compiler then runs inside Maven's JVM and warms up once, not twice for each module.
# Without an installed Maven, it fetches the one of .mvn/wrapper/maven-wrapper.properties.
set -euo pipefail
cd "$(dirname "$0")"
JAVA_HOME=$(scripts/jdk)
export JAVA_HOME MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}"
if ! command -v mvn >/dev/null; then
  . .mvn/wrapper/maven-wrapper.properties
  PATH=$(scripts/download "$distributionUrl" "$distributionSha256Sum")/bin:$PATH
fi
# Debian's Maven 3.8 does not read MAVEN_ARGS, and later versions must not get it twice.
exec env -u MAVEN_ARGS ${MAVEN:-mvn --batch-mode --no-transfer-progress} ${MAVEN_ARGS:-} "$@"
