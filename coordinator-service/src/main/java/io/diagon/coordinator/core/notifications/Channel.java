package io.diagon.coordinator.core.notifications;

import com.google.common.net.InetAddresses;
import com.google.common.net.InternetDomainName;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.settings.ValueType;
import io.diagon.text.LowerCase;
import io.diagon.text.UpperCase;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A configuration of OpenSearch's notifications: a receiver of messages, a mail account, or a group of recipients.
 *
 * @param details the member with the name of the type. It has the addresses, which may be secrets
 */
public record Channel(String name, String description, Type type, boolean isEnabled, Json details) {
    private static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Set<String> FRAMING = Set.of("host", "content-length", "transfer-encoding", "connection");

    /** It becomes part of a host name. */
    private static final String REGION = "[a-z]+(-[a-z]+){1,3}-\\d+";

    private static final String ROLE = "(arn:aws[a-z-]*:iam::\\d{12}:role/[!-~]+)?";

    public enum Type {
        SLACK,
        CHIME,
        MICROSOFT_TEAMS,
        WEBHOOK,
        ALERTMANAGER,
        EMAIL,
        EMAIL_GROUP,
        SMTP_ACCOUNT,
        SES_ACCOUNT,
        SNS;

        /** The value of {@code config_type}. */
        public String label() {
            return LowerCase.of(name());
        }

        /** Whether messages can go to it. The other types are parts of an {@link #EMAIL}. */
        public boolean isReceiver() {
            return this != EMAIL_GROUP && !isAccount();
        }

        /** Whether it sends the mails of an {@link #EMAIL}. */
        public boolean isAccount() {
            return this == SMTP_ACCOUNT || this == SES_ACCOUNT;
        }

        /** Fails with status 400 if the type is unknown. */
        public static Type of(Json label) {
            return Stream.of(values())
                    .filter(type -> type.label().equals(label.asText()))
                    .findFirst()
                    .orElseThrow(() -> label.error(
                            ErrorCode.UNSUPPORTED_OPERATION,
                            "[config_type] is not supported [" + label.asText() + "]"));
        }
    }

    /** Parses the member {@code config}. Errors name the place, and repeat no URL. */
    public static Channel parse(Json config) {
        Type type = Type.of(config.required("config_type"));
        config.allowOnly("config", "name", "description", "config_type", "is_enabled", type.label());
        Json details = config.required(type.label());
        if (config.required("name").asText().isEmpty()) {
            throw config.invalid("[name] must not be empty");
        }
        Channel channel = new Channel(
                config.required("name").asText(),
                config.textOr("description", ""),
                type,
                config.flag("is_enabled", true),
                details);
        return channel.checked();
    }

    /** Returns this channel with the defaults and the spelling of OpenSearch's responses. */
    private Channel checked() {
        String label = type.label();
        Json shown = details;
        switch (type) {
            case SLACK, CHIME, MICROSOFT_TEAMS -> details.allowOnly(label, "url");
            case ALERTMANAGER -> details.allowOnly(label, "url", "header_params");
            case WEBHOOK -> {
                details.allowOnly(label, "url", "header_params", "method");
                String method = ValueType.choice("POST", "PUT", "PATCH")
                        .parse(details.textOr("method", "POST"), "webhook.method");
                shown = details.with("method", Json.of(UpperCase.of(method)))
                        .with("header_params", details.find("header_params").orElse(Json.EMPTY_OBJECT));
            }
            case EMAIL -> {
                details.allowOnly(label, "email_account_id", "recipient_list", "email_group_id_list");
                shown = withRecipients()
                        .with(
                                "email_account_id",
                                Json.of(details.required("email_account_id").asText()))
                        .with(
                                "email_group_id_list",
                                Json.array(groupIds().stream().map(Json::of).toList()));
            }
            case EMAIL_GROUP -> {
                details.allowOnly(label, "recipient_list");
                shown = withRecipients();
            }
            case SMTP_ACCOUNT -> {
                details.allowOnly(label, "host", "port", "method", "from_address");
                if (!InetAddresses.isInetAddress(details.required("host").asText())
                        && !InternetDomainName.isValid(details.required("host").asText())) {
                    throw details.invalid("[smtp_account.host] is no host name");
                }
                details.required("port").asIntBetween(1, 65_535, "[smtp_account.port] is no port [<value>]");
                shown = details.with(
                        "method",
                        Json.of(ValueType.choice("none", "ssl", "start_tls")
                                .parse(details.required("method").asText(), "smtp_account.method")));
                Mails.checkAddress(details.required("from_address"), "smtp_account.from_address");
            }
            case SES_ACCOUNT -> {
                details.allowOnly(label, "region", "role_arn", "from_address");
                checkPattern("region", REGION);
                checkPattern("role_arn", ROLE);
                Mails.checkAddress(details.required("from_address"), "ses_account.from_address");
            }
            case SNS -> {
                details.allowOnly(label, "topic_arn", "role_arn");
                checkPattern("topic_arn", "arn:aws[a-z-]*:sns:" + REGION + ":\\d{12}:[\\w-]+(\\.fifo)?");
                checkPattern("role_arn", ROLE);
            }
        }
        if (type.isReceiver() && type != Type.EMAIL && type != Type.SNS) {
            var _ = url();
            var _ = headers();
        }
        return new Channel(name, description, type, isEnabled, shown);
    }

    private void checkPattern(String member, String pattern) {
        if (!details.textOr(member, "").matches(pattern)) {
            throw details.invalid("[" + type.label() + "." + member + "] is missing or malformed");
        }
    }

    private Json withRecipients() {
        return details.with(
                "recipient_list",
                Json.array(recipients().stream()
                        .map(address -> Json.of(address).under("recipient"))
                        .toList()));
    }

    /** The member {@code config} of responses. */
    public Json toJson() {
        return Json.EMPTY_OBJECT
                .with("name", Json.of(name))
                .with("description", Json.of(description))
                .with("config_type", Json.of(type.label()))
                .with("is_enabled", Json.of(isEnabled))
                .with(type.label(), details);
    }

    /** The ids of the account and the groups that an {@code email} uses. */
    public List<String> usedIds() {
        return Stream.concat(details.find("email_account_id").map(Json::asText).stream(), groupIds().stream())
                .toList();
    }

    List<String> groupIds() {
        return details.find("email_group_id_list").map(Json::asTexts).orElse(List.of());
    }

    List<String> recipients() {
        return details.find("recipient_list").map(Json::asList).orElse(List.of()).stream()
                .map(each -> Mails.checkAddress(
                        each.isObject() ? each.required("recipient") : each, type.label() + ".recipient_list"))
                .toList();
    }

    /** Unlike a URI, a URL may have a host with an underscore, as those of Docker Compose have. */
    URL url() {
        Json text = details.required("url");
        try {
            URL url = new URI(new URI(text.asText()).toASCIIString()).toURL();
            if (Set.of("http", "https").contains(url.getProtocol())
                    && !url.getHost().isEmpty()
                    && url.getPort() <= 65_535) {
                return url;
            }
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException _) {
            // Its message would repeat the URL.
        }
        throw text.invalid("[" + type.label() + ".url] is no URL with http or https and a host");
    }

    Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        details.find("header_params")
                .orElse(Json.EMPTY_OBJECT)
                .asObject("header_params")
                .forEach((header, value) -> {
                    if (!HEADER_NAME.matcher(header).matches()
                            || FRAMING.contains(LowerCase.of(header))
                            || value.asText().chars().anyMatch(c -> c < ' ' || c > '~')) {
                        throw value.invalid(
                                "[" + type.label() + ".header_params] has an invalid header [" + header + "]");
                    }
                    headers.put(header, value.asText().strip());
                });
        return headers;
    }
}
