package io.diagon.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.ingest.processors.ProcessorFiles;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GeoIpTest {

    @TempDir
    Path directory;

    /** A value in the MaxMind DB format 2.0. All sizes are below 29. */
    private static void encode(Object value, DataOutputStream out) throws IOException {
        switch (value) {
            case String text -> {
                out.write(0x40 | text.length());
                out.writeBytes(text);
            }
            case Double number -> {
                out.write(0x68);
                out.writeDouble(number);
            }
            case Integer small -> out.write(new byte[] {(byte) 0xA1, small.byteValue()});
            case Long count -> out.write(new byte[] {(byte) 0xC1, count.byteValue()});
            case BigInteger seconds -> out.write(new byte[] {1, 2, seconds.byteValue()});
            case List<?> elements -> {
                out.write(new byte[] {(byte) elements.size(), 4});
                for (Object element : elements) {
                    encode(element, out);
                }
            }
            default -> {
                out.write(0xE0 | ((Map<?, ?>) value).size());
                for (Map.Entry<?, ?> member : ((Map<?, ?>) value).entrySet()) {
                    encode(member.getKey(), out);
                    encode(member.getValue(), out);
                }
            }
        }
    }

    /** The lower half of all addresses lies in one town. */
    private void writeDatabase() throws IOException {
        try (DataOutputStream out =
                new DataOutputStream(Files.newOutputStream(directory.resolve("GeoLite2-City.mmdb")))) {
            out.write(new byte[] {0, 0, 17, 0, 0, 1});
            out.write(new byte[16]);
            encode(
                    Map.of(
                            "country", Map.of("iso_code", "NO"),
                            "subdivisions", List.of(Map.of("iso_code", "46")),
                            "city", Map.of("names", Map.of("en", "Bergen")),
                            "location", Map.of("latitude", 60.4, "longitude", 5.3)),
                    out);
            out.writeBytes("\u00AB\u00CD\u00EFMaxMind.com");
            encode(
                    Map.of(
                            "node_count",
                            1L,
                            "record_size",
                            24,
                            "ip_version",
                            4,
                            "database_type",
                            "Test-City",
                            "languages",
                            List.of("en"),
                            "binary_format_major_version",
                            2,
                            "binary_format_minor_version",
                            0,
                            "build_epoch",
                            BigInteger.ONE,
                            "description",
                            Map.of()),
                    out);
        }
    }

    @Test
    void findsPlacesInADatabaseThatArrivesLater() throws IOException {
        PipelineRunner runner = new PipelineRunner(new ProcessorFiles(directory, null, null));
        String geoip = "{'geoip': {'field': 'ip'}}";
        assertThat(runner.run(geoip, "{'ip': '1.2.3.4'}")).contains("[diagon.ingest.geoip-directory]");
        writeDatabase();
        assertThat(runner.run(geoip, "{'ip': '1.2.3.4'}"))
                .contains("'geoip':{'country_iso_code':'NO','region_iso_code':'NO-46','city_name':'Bergen',"
                        + "'location':{'lat':60.4,'lon':5.3}}");
        assertThat(runner.run(geoip, "{'ip': '200.2.3.4'}")).doesNotContain("geoip");
        assertThat(runner.run(
                        "{'geoip': {'field': 'ip', 'first_only': false, 'properties': ['city_name']}}",
                        "{'ip': ['200.0.0.1', '1.0.0.1']}"))
                .contains("'geoip':[null,{'city_name':'Bergen'}]");
    }
}
