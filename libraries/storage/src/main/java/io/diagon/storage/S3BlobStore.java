package io.diagon.storage;

import io.diagon.settings.RepositorySettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.xml.stream.XMLStreamException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Blobs as objects of a bucket. The client repeats requests that were throttled or lost their connection. Its
 * credentials come from the default chain: environment variables, a web identity token, or the role of the container or
 * machine.
 */
public final class S3BlobStore implements BlobStore {
    private static final int MAX_PARTS = 10_000;
    private static final long MAX_PART_BYTES = 5L << 30;

    private final S3Credentials credentials = new S3Credentials();
    private final S3Client client;
    private final String bucket;
    private final String prefix;
    private final long partBytes;
    private final @Nullable String encryption;
    private final @Nullable String kmsKey;
    private final @Nullable String storageClass;

    static {
        // The JDK keeps five connections to a host. A cold search would open dozens again in each round.
        System.getProperties().putIfAbsent("http.maxConnections", "128");
    }

    /**
     * @param directory below the base path
     * @param requests hears of each attempt
     */
    public S3BlobStore(Map<String, String> settings, String directory, Consumer<Request> requests) {
        this.bucket = RepositorySettings.BUCKET.in(settings);
        this.prefix = RepositorySettings.prefix(settings, directory);
        this.partBytes = Math.min(RepositorySettings.PART_BYTES.in(settings), MAX_PART_BYTES);
        this.encryption = switch (RepositorySettings.ENCRYPTION_TYPE.in(settings)) {
            case "aws:kms" -> "aws:kms";
            case "aes256" -> "AES256";
            default -> RepositorySettings.ENCRYPTION.in(settings) ? "AES256" : null;
        };
        this.kmsKey = settings.get(RepositorySettings.KMS_KEY.name());
        String storage = settings.get(RepositorySettings.STORAGE_CLASS.name());
        this.storageClass = storage == null ? null : storage.toUpperCase(Locale.ROOT);
        this.client = client(settings, requests);
    }

    /** Other servers than Amazon's may not know checksums in trailers, so uploads have an MD5 instead. */
    private S3Client client(Map<String, String> settings, Consumer<Request> requests) {
        S3ClientBuilder builder = S3Client.builder()
                .credentialsProvider(credentials)
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder().socketTimeout(RepositorySettings.READ_TIMEOUT.in(settings)))
                .overrideConfiguration(client -> client.addExecutionInterceptor(new RequestCounter(requests))
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(RepositorySettings.MAX_RETRIES.in(settings) + 1)
                                .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class) // a response was cut off
                                .circuitBreakerEnabled(false)
                                .build()))
                .serviceConfiguration(
                        service -> service.pathStyleAccessEnabled(RepositorySettings.PATH_STYLE.in(settings))
                                .chunkedEncodingEnabled(false)
                                .expectContinueEnabled(false))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .region(Region.of(settings.getOrDefault(
                        RepositorySettings.REGION.name(),
                        Objects.requireNonNullElse(System.getenv("AWS_REGION"), "us-east-1"))));
        String endpoint = RepositorySettings.ENDPOINT.in(settings);
        if (!endpoint.isEmpty()) {
            builder.endpointOverride(URI.create(
                    endpoint.contains("://") ? endpoint : RepositorySettings.PROTOCOL.in(settings) + "://" + endpoint));
        }
        return builder.build();
    }

    private record RequestCounter(Consumer<Request> requests) implements ExecutionInterceptor {
        @Override
        public void beforeTransmission(Context.BeforeTransmission attempt, ExecutionAttributes attributes) {
            requests.accept(
                    switch (attempt.httpRequest().method()) {
                        case PUT, POST -> Request.PUT;
                        case DELETE -> Request.DELETE;
                        default -> attempt.httpRequest().numRawQueryParameters() > 0 ? Request.LIST : Request.GET;
                    });
        }
    }

    private static <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException | NoSuchUploadException missing) {
            throw (IOException) new NoSuchFileException(missing.getMessage()).initCause(missing);
        } catch (SdkException | UncheckedIOException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    @Override
    public void write(String name, byte[] content) throws IOException {
        put(name, () -> new ByteArrayInputStream(content), content.length, Condition.NONE);
    }

    /** The headers of a conditional write. */
    private record Condition(
            @Nullable String ifMatch, @Nullable String ifNoneMatch) {
        static final Condition NONE = new Condition(null, null);
    }

    /** A server without conditional writes gets an ordinary one. */
    @Override
    public void rewrite(String name, LongFunction<Content> content, LongConsumer beforePart) throws IOException {
        Optional<S3Object> present = call(() -> client.listObjectsV2(
                        list -> list.bucket(bucket).prefix(prefix + name).maxKeys(1)))
                .contents()
                .stream()
                .filter(object -> object.key().equals(prefix + name))
                .findFirst();
        Content next = content.apply(present.map(S3Object::size).orElse(0L));
        try {
            write(
                    name,
                    next,
                    beforePart,
                    present.map(object -> new Condition(object.eTag(), null)).orElse(new Condition(null, "*")));
        } catch (IOException e) {
            if (!(e.getCause() instanceof S3Exception refusal
                    && refusal.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED)) {
                throw e;
            }
            write(name, next, beforePart);
        }
    }

    private void put(String name, ContentStreamProvider content, long size, Condition condition) throws IOException {
        String md5 = Md5Utils.md5AsBase64(content.newStream());
        call(() -> client.putObject(
                put -> put.bucket(bucket)
                        .key(prefix + name)
                        .contentMD5(md5)
                        .ifMatch(condition.ifMatch)
                        .ifNoneMatch(condition.ifNoneMatch)
                        .serverSideEncryption(encryption)
                        .ssekmsKeyId(kmsKey)
                        .storageClass(storageClass),
                body(content, size)));
    }

    private static RequestBody body(ContentStreamProvider content, long size) {
        return RequestBody.fromContentProvider(content, size, "application/octet-stream");
    }

    @Override
    public void write(String name, Content content, LongConsumer beforePart) throws IOException {
        write(name, content, beforePart, Condition.NONE);
    }

    private void write(String name, Content content, LongConsumer beforePart, Condition condition) throws IOException {
        long size = content.size();
        if (size <= partBytes) {
            beforePart.accept(size);
            put(name, () -> content.open(0, size), size, condition);
            return;
        }
        String key = prefix + name;
        String upload = call(() -> client.createMultipartUpload(create -> create.bucket(bucket)
                        .key(key)
                        .serverSideEncryption(encryption)
                        .ssekmsKeyId(kmsKey)
                        .storageClass(storageClass)))
                .uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            long length = Math.max(partBytes, Math.ceilDiv(size, MAX_PARTS));
            for (long position = 0; position < size; position += length) {
                long from = position;
                long bytes = Math.min(length, size - from);
                ContentStreamProvider part = () -> content.open(from, from + bytes);
                beforePart.accept(bytes);
                String md5 = Md5Utils.md5AsBase64(part.newStream());
                int number = parts.size() + 1;
                String tag = call(() -> client.uploadPart(
                                put -> put.bucket(bucket)
                                        .key(key)
                                        .uploadId(upload)
                                        .partNumber(number)
                                        .contentMD5(md5),
                                body(part, bytes)))
                        .eTag();
                parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            }
            complete(key, upload, parts, condition);
        } catch (IOException | RuntimeException failure) {
            try {
                delete(List.of(new Blob(name, 0, upload)));
            } catch (IOException another) {
                failure.addSuppressed(another);
            }
            throw failure;
        }
    }

    private void complete(String key, String upload, List<CompletedPart> parts, Condition condition)
            throws IOException {
        try {
            call(() -> client.completeMultipartUpload(complete -> complete.bucket(bucket)
                    .key(key)
                    .uploadId(upload)
                    .ifMatch(condition.ifMatch)
                    .ifNoneMatch(condition.ifNoneMatch)
                    .multipartUpload(all -> all.parts(parts))));
        } catch (NoSuchFileException repeated) {
            // The answer to the first attempt may have been lost. Then the object exists.
            call(() -> client.headObject(head -> head.bucket(bucket).key(key)));
        }
    }

    @Override
    public ReadableByteChannel read(String name, long from, long to) throws IOException {
        String range = to == Long.MAX_VALUE && from == 0 ? null : "bytes=" + from + "-" + (to - 1);
        return Channels.newChannel(call(() ->
                client.getObject(get -> get.bucket(bucket).key(prefix + name).range(range))));
    }

    @Override
    public List<Blob> list(String directory, Predicate<Blob> isWanted) throws IOException {
        return call(() -> client
                .listObjectsV2Paginator(list -> list.bucket(bucket).prefix(BlobStore.listedPrefix(prefix, directory)))
                .contents()
                .stream()
                .map(object -> new Blob(object.key().substring(prefix.length()), object.size(), ""))
                .filter(isWanted)
                .toList());
    }

    /** Lists the whole bucket, because MinIO takes a prefix for the name of one object. */
    @Override
    public List<Blob> listUploads() throws IOException {
        return call(() -> client.listMultipartUploadsPaginator(list -> list.bucket(bucket)).uploads().stream()
                .filter(upload -> upload.key().startsWith(prefix))
                .map(upload -> new Blob(upload.key().substring(prefix.length()), 0, upload.uploadId()))
                .toList());
    }

    @Override
    public void delete(List<Blob> blobs) throws IOException {
        for (Blob blob : blobs) {
            try {
                call(() -> blob.uploadId().isEmpty()
                        ? client.deleteObject(delete -> delete.bucket(bucket).key(prefix + blob.name()))
                        : client.abortMultipartUpload(abort ->
                                abort.bucket(bucket).key(prefix + blob.name()).uploadId(blob.uploadId())));
            } catch (NoSuchFileException deleted) {
                // An earlier attempt has deleted the blob.
            }
        }
    }

    @Override
    public void reloadCredentials() throws IOException {
        credentials.reload();
    }

    @Override
    public void close() {
        client.close();
    }
}
