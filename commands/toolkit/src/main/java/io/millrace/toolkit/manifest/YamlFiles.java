package io.millrace.toolkit.manifest;

import io.millrace.toolkit.input.TextFile;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/// Finds YAML files and splits them into documents.
final class YamlFiles {
  /// The defaults would reject a large export, or 50 topics that share an anchor. [Field]
  /// interprets the scalars.
  private static final LoadSettings SETTINGS =
      LoadSettings.builder()
          .setCodePointLimit(Integer.MAX_VALUE)
          .setMaxAliasesForCollections(Integer.MAX_VALUE)
          .setAllowNonScalarKeys(true)
          .setSchema(new FailsafeSchema())
          .build();

  private YamlFiles() {}

  /// @param paths files, folders with all levels below them, or `-` for `in`
  /// @param documents gets one at a time, since the nodes of a large file would fill the heap
  /// @param problems gets the syntax errors
  static void read(
      List<String> paths, InputStream in, Consumer<Field> documents, Consumer<String> problems) {
    Set<Path> seen = new HashSet<>();
    for (String path : paths) {
      String reading = path;
      try {
        if (path.equals("-")) {
          parse("standard input", TextFile.decode(in.readAllBytes()), documents, problems);
          continue;
        }
        for (Path file : find(Path.of(path))) {
          reading = file.toString();
          if (!Files.isRegularFile(file) || seen.add(file.toRealPath())) {
            parse(reading, TextFile.read(file), documents, problems);
          }
        }
      } catch (CharacterCodingException _) {
        problems.accept(reading + ": the file is not UTF-8");
      } catch (IOException e) {
        problems.accept("cannot read " + reading + ": " + TextInput.reason(e));
      }
    }
  }

  private static List<Path> find(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(path)) {
      for (Path entry : entries.sorted().toList()) {
        String name = String.valueOf(entry.getFileName());
        boolean wanted =
            Files.isDirectory(entry)
                ? !path.toRealPath().startsWith(entry.toRealPath())
                : name.matches("(?i).*\\.(ya?ml|json)") || !Files.exists(entry);
        if (wanted && !name.startsWith(".")) {
          files.addAll(find(entry));
        }
      }
    }
    return files;
  }

  /// The library's own messages quote the line, which may have a password.
  private static void parse(
      String file, String text, Consumer<Field> documents, Consumer<String> problems) {
    try {
      for (Node node : new Compose(SETTINGS).composeAllFromString(text)) {
        documents.accept(new Field(file, Field.lineOf(node), "", node));
      }
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(it -> it.getLine() + 1).orElse(1);
      String problem = String.valueOf(e.getProblem()).replaceAll("(alias|handle) .*", "$1");
      problems.accept(file + ":" + line + ": invalid YAML: " + problem);
    } catch (ReaderException e) {
      long line = 1 + text.codePoints().limit(e.getPosition()).filter(it -> it == '\n').count();
      problems.accept(file + ":" + line + ": invalid YAML: a control character");
    } catch (YamlEngineException | StackOverflowError _) {
      problems.accept(file + ": invalid YAML");
    }
  }
}
