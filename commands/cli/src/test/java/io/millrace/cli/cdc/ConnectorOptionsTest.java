package io.millrace.cli.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.connect.cdc.database.DatabaseUrl;
import org.junit.jupiter.api.Test;

class ConnectorOptionsTest {
  @Test
  void aResumedCaptureOfAnEarlierReleaseKeepsItsFormat() {
    var base = DatabaseUrl.parse("mariadb://a@db/x").connectorProperties();
    var offset = new ObjectMapper().createObjectNode();
    assertThat(new ConnectorOptions().complete(base, true, offset))
        .containsKey("key.converter.decimal.format");
    assertThat(new ConnectorOptions().complete(base, true, offset.put("pos", 4)))
        .doesNotContainKey("key.converter.decimal.format");
  }
}
