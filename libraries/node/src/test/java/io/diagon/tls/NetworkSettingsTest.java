package io.diagon.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;

class NetworkSettingsTest {
    private static Environment configured(String... arguments) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
        new NetworkSettings().postProcessEnvironment(environment, new SpringApplication());
        return environment;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--diagon.network.host=0.0.0.0",
                "--diagon.network.host=",
                "--server.address=::",
                "--spring.grpc.server.address=192.0.2.1"
            })
    void anotherAddressThanLoopbackNeedsSecurityOrConsent(String address) {
        assertThatThrownBy(() -> configured(address))
                .hasMessageContaining("diagon.security.allow-insecure-network=true");
        configured(address, "--diagon.security.allow-insecure-network=true");
        configured(address, "--diagon.security.enabled=true");
    }

    @Test
    void securityRequiresClientCertificatesDespiteOtherSettings() {
        Environment secure = configured("--diagon.security.enabled=true", "--spring.grpc.server.ssl.client-auth=none");
        assertThat(secure.getProperty("spring.grpc.server.ssl.client-auth")).isEqualTo("require");
    }

    @Test
    void thePortOfTheMetricsHasTheAddressOfTheNode() {
        assertThat(configured("--management.server.port=1").getProperty("management.server.address"))
                .isEqualTo("127.0.0.1");
    }
}
