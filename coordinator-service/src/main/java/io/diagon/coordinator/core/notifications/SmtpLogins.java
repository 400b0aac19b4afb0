package io.diagon.coordinator.core.notifications;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The logins at mail servers, from the configuration of the coordinator. A login belongs to a host, so a user who may
 * define accounts cannot lead its password to another one.
 *
 * @param smtpLogins the first one that fits is used
 */
public record SmtpLogins(@DefaultValue List<Login> smtpLogins) {
    /**
     * @param account the name of the {@code smtp_account}; empty: all with this host
     * @param passwordFile is read for each mail
     */
    public record Login(String host, @DefaultValue("") String account, String username, String passwordFile) {
        public Login {
            Objects.requireNonNull(host, "an SMTP login needs a host");
            Objects.requireNonNull(username, "an SMTP login needs a username");
            Objects.requireNonNull(passwordFile, "an SMTP login needs a password-file");
        }
    }

    Optional<Login> find(String host, String account) {
        return smtpLogins.stream()
                .filter(login ->
                        login.host.equalsIgnoreCase(host) && (login.account.isEmpty() || login.account.equals(account)))
                .findFirst();
    }
}
