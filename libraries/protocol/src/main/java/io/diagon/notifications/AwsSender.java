package io.diagon.notifications;

import java.time.Duration;
import java.util.Collection;

/**
 * Sends messages through Amazon's services, with the credentials of the process. Thread-safe.
 *
 * <p>Each method blocks for one attempt. It fails with {@code VALIDATION} if the service calls the message malformed,
 * and otherwise with {@code CONNECT_TRANSPORT}.
 */
public interface AwsSender {
    /**
     * @param role the ARN of a role to assume; empty: none
     * @param key is the same for each repeat of the message
     * @param timeout of each request
     */
    record Message(String region, String role, String title, String text, String key, Duration timeout) {}

    /** Publishes to the topic of SNS with this ARN. A FIFO topic drops a repeat. */
    void publish(Message message, String topic);

    /** Sends a mail in plain text through SES. */
    void mail(Message message, String from, Collection<String> recipients);
}
