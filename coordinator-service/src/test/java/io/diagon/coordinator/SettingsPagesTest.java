package io.diagon.coordinator;

import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import io.diagon.settings.SettingCatalogue;
import io.diagon.testing.GeneratedFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SettingsPagesTest {
    @Test
    void theReferenceListsAllSettings() {
        GeneratedFile.checkPart(Path.of("docs/reference/index-settings.md"), table(IndexSettings.catalogue()));
        GeneratedFile.checkPart(Path.of("docs/reference/cluster-settings.md"), table(ClusterSettings.catalogue()));
    }

    private static String table(SettingCatalogue catalogue) {
        StringBuilder table = new StringBuilder("| Setting | Default | | |\n|---|---|---|---|\n");
        catalogue.descriptions().forEach((name, description) -> {
            Setting<?> setting = catalogue.find(name).orElseThrow();
            String value = setting.defaultText().isEmpty()
                    ? ""
                    : "`" + setting.defaultText().replace("|", "\\|") + "`";
            table.append("| `%s` | %s | %s | %s |\n"
                    .formatted(name, value, setting.dynamic() ? "dynamic" : "", description));
        });
        return table.toString();
    }
}
