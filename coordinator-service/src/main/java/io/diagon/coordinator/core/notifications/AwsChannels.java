package io.diagon.coordinator.core.notifications;

import com.google.common.base.Suppliers;
import io.diagon.error.SearchException;
import io.diagon.files.OptionalModule;
import io.diagon.memory.RequestScope;
import io.diagon.notifications.AwsSender;
import io.diagon.protocol.jobs.Notification;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends to Amazon SNS and SES through their optional module, which it loads at its first use. Thread-safe. */
public final class AwsChannels {
    private final Supplier<AwsSender> sender;

    /** @param module has the jars of the module {@code diagon-aws}; null: there is none */
    public AwsChannels(@Nullable Path module) {
        this.sender = Suppliers.memoize(() -> load(module));
    }

    private static AwsSender load(@Nullable Path module) {
        RequestScope.current().requireWorker();
        String reason = "[sns] and [ses_account] need the module in [diagon.notifications.aws-module]";
        if (module == null) {
            throw SearchException.invalid(reason);
        }
        try {
            return OptionalModule.load(AwsSender.class, module);
        } catch (IOException missing) {
            throw SearchException.invalid(reason, missing);
        }
    }

    /** Fails with status 400 if the channel needs the module, and this coordinator lacks it. */
    public void check(Channel channel) {
        if (channel.type() == Channel.Type.SNS || channel.type() == Channel.Type.SES_ACCOUNT) {
            var _ = sender.get();
        }
    }

    void publish(Channel channel, Notification message, String key) {
        String topic = channel.details().required("topic_arn").asText();
        sender.get().publish(toAws(topic.split(":", 5)[3], channel, message, key), topic);
    }

    void mail(Channel account, Set<String> recipients, Notification message, String key) {
        sender.get()
                .mail(
                        toAws(account.details().required("region").asText(), account, message, key),
                        account.details().required("from_address").asText(),
                        recipients);
    }

    private static AwsSender.Message toAws(String region, Channel channel, Notification message, String key) {
        return new AwsSender.Message(
                region,
                channel.details().textOr("role_arn", ""),
                message.getTitle(),
                message.getText(),
                key,
                Notifier.SEND_TIME);
    }
}
