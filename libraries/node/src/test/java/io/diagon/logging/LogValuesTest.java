package io.diagon.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class LogValuesTest {
    @Test
    void noAppenderSeesALongValueOrAForgedLine() {
        LoggerContext context = new LoggerContext();
        LogValues.install(context);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        Logger log = context.getLogger("test");
        log.addAppender(events);
        String large = "a".repeat(100_000);
        String cut = "a".repeat(8192) + "...";

        log.warn(large, new IllegalStateException("outer", new IllegalStateException(large)));
        log.warn("{} {} {}", large, ByteString.copyFromUtf8(large), "b\nc", new IllegalStateException(large));

        assertThat(events.list).map(ILoggingEvent::getFormattedMessage).containsExactly(cut, cut + ' ' + cut + " b c");
        assertThat(events.list.getFirst().getThrowableProxy().getCause().getMessage())
                .endsWith(": " + cut);
        assertThat(events.list.getLast().getThrowableProxy().getMessage()).endsWith(": " + cut);
    }
}
