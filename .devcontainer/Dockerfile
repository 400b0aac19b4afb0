FROM debian:bookworm
COPY --from=eclipse-temurin:25-jdk /opt/java/openjdk /opt/java/openjdk
ENV JAVA_HOME=/opt/java/openjdk LANG=C.UTF-8
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
