package io.diagon.aws;

import com.google.protobuf.Message;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.notifications.AwsSender;
import java.util.Collection;
import java.util.Set;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sesv2.SesV2Client;
import software.amazon.awssdk.services.sesv2.model.Content;
import software.amazon.awssdk.services.sesv2.model.MessageHeader;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.PublishRequest;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/**
 * Calls SNS and SES with the AWS SDK. Each message has its own client. That costs a connection, and keeps nothing for
 * the regions and roles that users name.
 */
public final class AwsModule implements AwsSender {
    private static final Set<String> MALFORMED =
            Set.of("InvalidParameter", "ParameterValueInvalid", "BadRequestException");

    /** SNS refuses a longer subject. */
    private static final int MAX_SUBJECT_LENGTH = 99;

    private final AwsCredentialsProvider ofProcess =
            DefaultCredentialsProvider.builder().build();

    @Override
    public void publish(Message message, String topic) {
        // SNS also refuses an empty subject, and one with other characters than printable ASCII.
        String subject =
                message.title().replaceAll("\\s", " ").replaceAll("[^ -~]", "?").strip();
        PublishRequest.Builder request =
                PublishRequest.builder().topicArn(topic).message(message.text());
        if (!subject.isEmpty()) {
            request.subject(subject.substring(0, Math.min(subject.length(), MAX_SUBJECT_LENGTH)));
        }
        if (topic.endsWith(".fifo")) {
            request.messageGroupId("diagon").messageDeduplicationId(message.key());
        }
        try (SnsClient sns = build(SnsClient.builder(), message, credentials(message))) {
            sns.publish(request.build());
        } catch (SdkException failure) {
            throw translate(failure);
        }
    }

    @Override
    public void mail(Message message, String from, Collection<String> recipients) {
        try (SesV2Client ses = build(SesV2Client.builder(), message, credentials(message))) {
            ses.sendEmail(request -> request.fromEmailAddress(from)
                    .destination(to -> to.toAddresses(recipients))
                    .content(content -> content.simple(
                            mail -> mail.subject(utf8(message.title().replaceAll("\\R", " ")))
                                    .body(body -> body.text(utf8(message.text())))
                                    // SES replaces the Message-ID.
                                    .headers(MessageHeader.builder()
                                            .name("Idempotency-Key")
                                            .value(message.key())
                                            .build()))));
        } catch (SdkException failure) {
            throw translate(failure);
        }
    }

    private static Content utf8(String text) {
        return Content.builder().data(text).charset("UTF-8").build();
    }

    private AwsCredentialsProvider credentials(Message message) {
        AwsCredentialsProvider own = () -> ofProcess.resolveCredentials(); // a client would close the provider itself
        if (message.role().isEmpty()) {
            return own;
        }
        try (StsClient sts = build(StsClient.builder(), message, own)) {
            Credentials role = sts.assumeRole(
                            request -> request.roleArn(message.role()).roleSessionName("diagon-notifications"))
                    .credentials();
            return StaticCredentialsProvider.create(
                    AwsSessionCredentials.create(role.accessKeyId(), role.secretAccessKey(), role.sessionToken()));
        }
    }

    /** The outbox repeats a message, so the client does not. */
    private static <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C build(
            B builder, Message message, AwsCredentialsProvider credentials) {
        return builder.region(Region.of(message.region()))
                .credentialsProvider(credentials)
                .httpClientBuilder(UrlConnectionHttpClient.builder().socketTimeout(message.timeout()))
                .overrideConfiguration(options ->
                        options.apiCallTimeout(message.timeout()).retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build();
    }

    /** Shows only the code, because the text of an error names the account and the topic. */
    private static SearchException translate(SdkException failure) {
        if (failure instanceof AwsServiceException refusal) {
            String code = String.valueOf(refusal.awsErrorDetails().errorCode());
            return new SearchException(
                    MALFORMED.contains(code) ? ErrorCode.VALIDATION : ErrorCode.CONNECT_TRANSPORT,
                    "AWS has answered with status [" + refusal.statusCode() + "] and [" + code + "]");
        }
        return new SearchException(
                ErrorCode.CONNECT_TRANSPORT, "the coordinator has no credentials for AWS, or cannot reach it");
    }
}
