package io.millrace.artifacts.licenses;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.artifacts.licenses.BillOfMaterials.Component;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Writes `sbom.cdx.json` and `THIRD-PARTY.txt`. The libraries must be on the class path.
public final class ThirdPartyFiles {
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i).*(license|notice|copying)[^/]*(?<!\\.class)");

  private ThirdPartyFiles() {}

  /// @param args Maven's bill of materials, npm's lock file, the attributions and the output
  ///   directory
  public static void main(String[] args) throws IOException {
    ObjectMapper json = new ObjectMapper();
    BillOfMaterials bom = new BillOfMaterials(json.readTree(new File(args[0])));
    bom.addNpmPackages(json.readTree(new File(args[1])));
    List<Attribution> attributions = Attribution.parse(Files.readString(Path.of(args[2])));
    Path output = Files.createDirectories(Path.of(args[3]));

    LicenseReport report = new LicenseReport(bom.extractLicenseTexts());
    for (Component component : bom.components()) {
      if (!component.purl().startsWith("pkg:maven/io.millrace/")) {
        report.add(
            component.purl().replaceFirst("\\?.*", ""),
            component.licenses(),
            component.jarName().isPresent() ? legalFiles(component.jarName().get()) : List.of(),
            attributions.stream().filter(a -> a.component().equals(component.name())).toList());
      }
    }
    Files.writeString(output.resolve("THIRD-PARTY.txt"), report.text());
    Files.writeString(output.resolve("sbom.cdx.json"), bom.json().toPrettyString() + "\n");
  }

  private static List<String> legalFiles(String jarName) throws IOException {
    String path =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> Path.of(entry).endsWith(jarName))
            .findFirst()
            .orElseThrow(() -> new IOException(jarName + " is not on the class path"));
    List<String> texts = new ArrayList<>();
    try (ZipFile jar = new ZipFile(path)) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (LEGAL_FILE.matcher(entry.getName()).matches()) {
          texts.add(new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
        }
      }
    }
    return texts;
  }
}
