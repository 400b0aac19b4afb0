package io.diagon.coordinator.core.notifications;

import com.google.common.base.Throwables;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.jobs.Notification;
import jakarta.mail.Address;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;
import org.eclipse.angus.mail.smtp.SMTPSendFailedException;
import org.eclipse.angus.mail.smtp.SMTPSenderFailedException;

/** Sends messages by SMTP. A password travels only over TLS, to a server whose certificate has its name. */
record Mails(SmtpLogins logins) {
    /** Returns the address. Fails unless it is one mailbox. */
    static String checkAddress(Json address, String place) {
        RequestScope.current().requireWorker();
        try {
            InternetAddress parsed = new InternetAddress(address.asText(), true);
            if (!parsed.isGroup() && address.asText().chars().noneMatch(Character::isISOControl)) {
                return address.asText();
            }
        } catch (AddressException _) {
            // The error below has the place.
        }
        throw address.invalid("[" + place + "] has an invalid address [" + address.asText() + "]");
    }

    /** The mail counts as sent if the server accepts any recipient, because a repeat would reach that one again. */
    void send(Channel account, Set<String> recipients, Notification message, String key, DeniedHosts hosts)
            throws IOException {
        RequestScope.current().requireWorker();
        String host = account.details().required("host").asText();
        String method = account.details().required("method").asText();
        Properties options = new Properties();
        options.put("mail.smtp.ssl.enable", method.equals("ssl"));
        options.put("mail.smtp.starttls.enable", method.equals("start_tls"));
        options.put("mail.smtp.starttls.required", method.equals("start_tls"));
        options.put("mail.smtp.ssl.checkserveridentity", true);
        options.put("mail.smtp.sendpartial", true);
        options.put("mail.smtp.quitwait", false);
        options.put("mail.smtp.socketFactory", new CheckedSockets(hosts.resolve(host)));
        options.put("mail.smtp.socketFactory.fallback", false);
        Session session = Session.getInstance(options);
        SmtpLogins.Login login =
                method.equals("none") ? null : logins.find(host, account.name()).orElse(null);
        try (Transport smtp = session.getTransport("smtp")) {
            MimeMessage mail = new MimeMessage(session);
            InternetAddress from = new InternetAddress(
                    account.details().required("from_address").asText());
            mail.setFrom(from);
            for (String recipient : recipients) {
                mail.addRecipient(MimeMessage.RecipientType.TO, new InternetAddress(recipient));
            }
            mail.setSubject(message.getTitle().replaceAll("\\R", " "), "UTF-8");
            mail.setText(message.getText(), "UTF-8");
            mail.setSentDate(Date.from(Instant.now()));
            mail.saveChanges();
            mail.setHeader("Message-ID", "<" + key + from.getAddress().replaceFirst(".*@", "@") + ">");
            smtp.connect(
                    host,
                    account.details().required("port").asInt(),
                    login == null ? null : login.username(),
                    login == null
                            ? null
                            : Files.readString(Path.of(login.passwordFile())).strip());
            smtp.sendMessage(mail, mail.getAllRecipients());
        } catch (SendFailedException refused) {
            Address[] sent = refused.getValidSentAddresses();
            if (sent == null || sent.length == 0) {
                throw Notifier.failed("the mail server has refused the mail or its recipients" + codeOf(refused));
            }
        } catch (AuthenticationFailedException refused) {
            throw Notifier.failed("the mail server has refused the login");
        } catch (MessagingException failure) {
            if (String.valueOf(failure.getMessage()).startsWith("STARTTLS is required")) { // it has no type of its own
                throw Notifier.failed("the mail server does not offer STARTTLS");
            }
            throw failure.getCause() instanceof IOException known ? known : new IOException(failure);
        }
    }

    /** The reply code of SMTP without its text, which the server writes. */
    private static String codeOf(SendFailedException refusal) {
        RequestScope.current().requireWorker();
        return switch (Throwables.getRootCause(refusal)) {
            case SMTPAddressFailedException failure -> " with code [" + failure.getReturnCode() + "]";
            case SMTPSenderFailedException failure -> " with code [" + failure.getReturnCode() + "]";
            case SMTPSendFailedException failure -> " with code [" + failure.getReturnCode() + "]";
            default -> "";
        };
    }

    /** Its sockets connect only to the checked addresses, and close at the time limit, however slow the server is. */
    private static final class CheckedSockets extends SocketFactory {
        private final List<InetAddress> addresses;

        CheckedSockets(List<InetAddress> addresses) {
            this.addresses = addresses;
        }

        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public void connect(SocketAddress named, int timeout) throws IOException {
                    InetSocketAddress target = (InetSocketAddress) named;
                    InetAddress checked = target.isUnresolved() || !addresses.contains(target.getAddress())
                            ? addresses.getFirst()
                            : target.getAddress();
                    CompletableFuture.delayedExecutor(Notifier.SEND_TIME.toMillis(), TimeUnit.MILLISECONDS)
                            .execute(() -> closeLate(this));
                    super.connect(
                            new InetSocketAddress(checked, target.getPort()), (int) Notifier.CONNECT_TIME.toMillis());
                }
            };
        }

        private static void closeLate(Socket socket) {
            try {
                socket.close();
            } catch (IOException _) {
                // The sender reports the failure.
            }
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }
    }
}
