# The images of the services: --target master, coordinator or datanode. Use `make images`, which prepares the files under target/images. The engine is built
# for Debian 12, so the base image must be Debian 12.
ARG BASE_IMAGE=debian:bookworm-slim
ARG JRE_IMAGE=eclipse-temurin:25-jre

FROM ${JRE_IMAGE} AS jre

FROM ${BASE_IMAGE} AS runtime
COPY --from=jre /opt/java/openjdk /opt/java/openjdk
ENV JAVA_HOME=/opt/java/openjdk PATH=/opt/java/openjdk/bin:/usr/local/bin:/usr/bin:/bin LANG=C.UTF-8
ENV SPRING_CONFIG_ADDITIONAL_LOCATION=optional:file:/etc/diagon/
# A node refuses this address without diagon.security.enabled or diagon.security.allow-insecure-network.
ENV DIAGON_NETWORK_HOST=0.0.0.0
RUN echo 'diagon:x:10001:' >>/etc/group && echo 'diagon:x:10001:10001::/var/lib/diagon:/usr/sbin/nologin' >>/etc/passwd && \
    install -d -o 10001 -g 10001 /opt/diagon /var/lib/diagon /etc/diagon
WORKDIR /var/lib/diagon
COPY scripts/jvm/jvm.options /opt/diagon/

FROM runtime AS layers
WORKDIR /build
COPY target/images/services/ ./
RUN for service in *; do java -Djarmode=tools -jar "$service/diagon.jar" extract --layers --destination "/layers/$service"; done

# The layers of each service, starting with those that change least.
FROM runtime AS master-service
COPY scripts/jvm/master.options /opt/diagon/
COPY --from=layers /layers/master/dependencies/ /opt/diagon/master/
COPY --from=layers /layers/master/snapshot-dependencies/ /opt/diagon/master/
COPY --from=layers /layers/master/application/ /opt/diagon/master/

FROM runtime AS coordinator-service
# For the hook and the test of the Helm chart.
RUN apt-get update -qq && \
    apt-get install -y -qq --no-install-recommends ca-certificates curl openssl >/dev/null && \
    rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/log/*
COPY --from=layers /layers/coordinator/dependencies/ /opt/diagon/coordinator/
COPY --from=layers /layers/coordinator/snapshot-dependencies/ /opt/diagon/coordinator/
COPY --from=layers /layers/coordinator/application/ /opt/diagon/coordinator/

FROM runtime AS datanode-service
ARG TARGETARCH=amd64
RUN apt-get update -qq && \
    apt-get install -y -qq --no-install-recommends libhwy1 libicu72 libprotobuf-lite32 libsimdjson14 libsodium23 libstdc++6 libstemmer0d libzstd1 >/dev/null && \
    rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/log/*
COPY --from=layers /layers/datanode/dependencies/ /opt/diagon/datanode/
COPY --from=layers /layers/datanode/snapshot-dependencies/ /opt/diagon/datanode/
COPY target/images/native/${TARGETARCH}/ /opt/diagon/native/
COPY scripts/jvm/native.options /opt/diagon/
COPY --from=layers /layers/datanode/application/ /opt/diagon/datanode/

# Runs all three services to create their ahead-of-time caches.
FROM datanode-service AS trained
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends curl openssl >/dev/null
COPY --from=master-service /opt/diagon/ /opt/diagon/
COPY --from=coordinator-service /opt/diagon/ /opt/diagon/
COPY scripts/jvm/train-image scripts/jvm/training-requests helm/diagon/files/certificates.sh /usr/local/bin/
RUN train-image

FROM master-service AS master
COPY --from=trained /opt/diagon/master/diagon.aot /opt/diagon/master/
USER 10001:10001
VOLUME /var/lib/diagon
# 60 % of the memory is for the heap, the rest for threads, network buffers and classes.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-XX:AOTCache=/opt/diagon/master/diagon.aot", "@/opt/diagon/jvm.options", "@/opt/diagon/master.options", "-jar", "/opt/diagon/master/diagon.jar"]

FROM coordinator-service AS coordinator
COPY --from=trained /opt/diagon/coordinator/diagon.aot /opt/diagon/coordinator/
# Empty unless the images are built with --embeddings.
COPY target/images/embeddings/ /opt/diagon/embeddings/
ENV DIAGON_EMBEDDINGS_MODULE=/opt/diagon/embeddings
USER 10001:10001
VOLUME /var/lib/diagon
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-XX:AOTCache=/opt/diagon/coordinator/diagon.aot", "@/opt/diagon/jvm.options", "-jar", "/opt/diagon/coordinator/diagon.jar"]

FROM datanode-service AS datanode
COPY --from=trained /opt/diagon/datanode/diagon.aot /opt/diagon/datanode/
USER 10001:10001
# A quarter of the memory is for the heap. Half of the rest is for the engine (diagon.native-memory.limit-bytes), the remainder for the page cache.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=25", "-XX:AOTCache=/opt/diagon/datanode/diagon.aot", "@/opt/diagon/jvm.options", "@/opt/diagon/native.options", "-jar", "/opt/diagon/datanode/diagon.jar"]
