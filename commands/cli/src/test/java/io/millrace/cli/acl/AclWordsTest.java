package io.millrace.cli.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.acl.AclWords;
import io.millrace.cli.CommandRun;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Words become ACLs, and ACLs the same words again.
class AclWordsTest {

  private static Set<AclBinding> allow(String... words) {
    Console console = CommandRun.silentConsole();
    var command = new AclAdd(console, AclPermissionType.ALLOW);
    new CommandLine(command).parseArgs(words);
    return command.wanted();
  }

  private static List<String> lines(String words) {
    return AclText.lines(allow(words.split(" ")));
  }

  @Test
  void aProducerAndAConsumerGetWhatTheyNeed() {
    assertThat(lines("alice producer topic orders transactional-id writer"))
        .containsExactly(
            "allow User:alice write,create,describe topic orders",
            "allow User:alice write,describe transactional-id writer");
    assertThat(lines("alice consumer topic orders- group billing --prefix"))
        .containsExactly(
            "allow User:alice read,describe topic 'orders-*'",
            "allow User:alice read group 'billing*'");
  }

  @Test
  void aPrefixCanBeWrittenInTwoWays() {
    Set<AclBinding> starred = allow("alice", "read", "topic", "orders-*");

    assertThat(starred).isEqualTo(allow("alice", "read", "topic", "orders-", "--prefix"));
    assertThat(starred)
        .extracting(acl -> acl.pattern())
        .containsExactly(new ResourcePattern(ResourceType.TOPIC, "orders-", PatternType.PREFIXED));
    assertThat(allow("alice", "read", "topic", "*"))
        .extracting(acl -> acl.pattern())
        .containsExactly(new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL));
  }

  @ParameterizedTest
  @CsvSource({
    "alice, User:alice",
    "User:alice, User:alice",
    "Group:staff, Group:staff",
    "'CN=node:1,O=Über, Inc', 'User:CN=node:1,O=Über, Inc'",
    "spiffe://prod/billing, User:spiffe://prod/billing",
    "*, User:*"
  })
  void aNameStaysAsItWasTyped(String typed, String principal) {
    assertThat(AclWords.principal(typed)).isEqualTo(principal);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.7, 10.0.0.7",
    "::1, 0:0:0:0:0:0:0:1",
    "10.0.0.0/8, 10.0.0.0/8",
    "fd00::/8, fd00::/8",
    "*, *"
  })
  void anAddressIsWrittenAsBrokersCompareIt(String typed, String host) {
    assertThat(AclWords.host(typed)).isEqualTo(host);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a group", "it's", "$HOME;`x`", "ends-so*", "ünï", "%n${x}", "-x"})
  void whatIsListedCanBeTypedAgain(String name) {
    for (PatternType pattern : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
      var acl =
          new AclBinding(
              new ResourcePattern(ResourceType.GROUP, name, pattern),
              new AccessControlEntry(
                  "User:" + name, "10.0.0.7", AclOperation.READ, AclPermissionType.ALLOW));

      String line = AclText.lines(List.of(acl)).getFirst();

      assertThat(allow(shell(line.substring("allow ".length())))).as(line).containsExactly(acl);
    }
  }

  /// Words as a shell would hand them over.
  private static String[] shell(String line) {
    List<String> words = new ArrayList<>();
    var word = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      if (next == '\'') {
        quoted = !quoted;
      } else if (!quoted && next == '\\') {
        i++;
        word.append(line.charAt(i));
      } else if (!quoted && next == ' ') {
        words.add(word.toString());
        word.setLength(0);
      } else {
        word.append(next);
      }
    }
    words.add(word.toString());
    return words.toArray(String[]::new);
  }

  @ParameterizedTest
  @CsvSource({
    "allow alice raed topic orders, there is no operation raed",
    "allow alice write group billing, there is no operation write on a group",
    "allow alice read topic orders-1 orders-2, 'START*'",
    "allow alice read topic, which topic?",
    "allow alice read topic or*ders, invalid topic name",
    "allow alice consumer topic orders, a consumer needs a topic and a group",
    "allow alice producer group billing, a producer needs a topic",
    "allow alice read topic orders --host app1, neither an address nor a network",
    "allow alice read topic orders --host 10.0.0.0/33, neither an address nor a network",
    "deny alice consumer topic orders group billing, deny USER read topic NAME",
    "remove alice raed, there is no operation raed",
    "remove alice read topik orders, there is no resource of type topik",
    "check alice read topic orders-*, check takes whole names",
    "check alice read topic orders --host 10.0.0.0/8, one client address",
    "list --topic a/b, invalid topic name"
  })
  void wrongWordsAreToldBeforeTheClusterIsAsked(String line, String told) {
    String[] words = ("acl " + line + " -b 127.0.0.1:1").split(" ");

    CommandRun run = CommandRun.of(words);

    assertThat(run.status()).as(Arrays.toString(words)).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("millrace: ").contains(told);
  }
}
