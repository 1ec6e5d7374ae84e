package io.millrace.acceptance.ecosystem;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Random SQL literals by column type, with a bias towards extreme values.
final class RandomValues {
  private final Random random;
  private final Map<String, Supplier<String>> types = new LinkedHashMap<>();

  RandomValues(Random random, boolean postgres) {
    this.random = random;
    quoted("text; varchar(40); char(12)", () -> text("aZ 0\"{},%\né漢😀"));
    quoted("json", () -> "{\"b\": [%s, null], \"a\": \"%s\"}".formatted(signed(64), text("aé😀")));
    quoted(
        "uuid",
        () ->
            new UUID(
                (random.nextLong() & ~0xF000L) | 0x4000,
                (random.nextLong() << (8 * random.nextInt(4))) | Long.MIN_VALUE));
    quoted("decimal(30,8)", () -> new BigDecimal(signed(90), 8).toPlainString());
    quoted("date", this::date);
    for (int bits : List.of(1, 13, 64)) {
      types.put(
          "bit(" + bits + ")",
          () -> "b'" + unsigned(bits).setBit(bits).toString(2).substring(1) + "'");
    }
    if (postgres) {
      addPostgres();
    } else {
      addMariaDb();
    }
  }

  Map<String, Supplier<String>> byType() {
    return types;
  }

  private void addPostgres() {
    quoted("bool", random::nextBoolean);
    quoted("int2", () -> signed(16));
    quoted("int4; quantity", () -> signed(32));
    quoted("int8", () -> signed(64));
    quoted("oid", () -> unsigned(32));
    quoted("numeric", () -> rarely(new BigDecimal(signed(120), random.nextInt(40)), "NaN"));
    quoted("money", () -> new BigDecimal(signed(60), 2));
    quoted("float4", () -> rarely(Float.intBitsToFloat(random.nextInt()), "NaN", "-Infinity"));
    quoted("float8", () -> rarely(Double.longBitsToDouble(random.nextLong()), "NaN", "Infinity"));
    quoted("varchar; bpchar; citext", () -> text("aZ\\ é"));
    types.put("jsonb", types.get("json"));
    types.put("bit", types.get("bit(1)"));
    quoted("xml", () -> "<a>" + text("aé ") + "</a>");
    quoted("mood", () -> rarely("good", "so, so"));
    quoted("bytea", () -> "\\x" + hex(random.nextInt(9)));
    quoted("inet", () -> rarely("10.0.0." + unsigned(8), "::1", "10.1.2.3/8"));
    quoted("cidr", () -> "10." + unsigned(8) + ".0.0/16");
    quoted("macaddr; macaddr8", () -> hex(6));
    quoted("int4range; int8range; numrange", () -> rarely("[" + signed(30) + ",)", "empty"));
    quoted("daterange; tsrange", () -> "[" + date() + ",)");
    quoted("tsvector", () -> "w" + unsigned(8) + ":1,3A é:2");
    quoted("time; time(3)", this::time);
    quoted("timetz", () -> time() + "+05:30");
    quoted(
        "timestamp; timestamp(3); timestamptz",
        () -> rarely(date() + " " + time() + "-08", "infinity", "-infinity"));
    quoted(
        "interval",
        () -> signed(10) + " months " + signed(10) + " days " + rarely("+", "-") + time());
    new LinkedHashMap<>(types)
        .forEach((type, value) ->
            types.put(
                type + "[]",
                () ->
                    "ARRAY["
                        + rarely(value.get() + "," + value.get(), "", "NULL")
                        + "]::"
                        + type
                        + "[]"));
  }

  private void addMariaDb() {
    new TreeMap<>(
            Map.of(
                "tinyint",
                8,
                "tinyint(1)",
                8,
                "smallint",
                16,
                "mediumint",
                24,
                "int",
                32,
                "bigint",
                64))
        .forEach((type, bits) -> {
          quoted(type, () -> signed(bits));
          quoted(type + " unsigned; " + type + " zerofill", () -> unsigned(bits));
        });
    quoted("float", () -> Math.scalb(random.nextFloat() - 0.5f, random.nextInt(-100, 100)));
    quoted("double", () -> Math.scalb(random.nextGaussian(), random.nextInt(-900, 900)));
    quoted("year", () -> random.nextInt(1901, 2156));
    quoted(
        "tinytext; mediumtext; longtext; text charset utf8mb3; text charset latin1",
        () -> text("aZ é€"));
    quoted("text charset ascii", () -> text("aZ ~"));
    quoted("enum('good','so so','é')", () -> rarely("good", "so so", "é"));
    quoted("set('a','b','c')", () -> rarely("a,c", "", "b"));
    for (String type : "binary(8) varbinary(8) tinyblob blob mediumblob longblob".split(" ")) {
      types.put(type, () -> "x'" + hex(random.nextInt(9)) + "'");
    }
    quoted(
        "time; time(3); time(6)",
        () -> rarely("", "-") + random.nextInt(838) + time().substring(2));
    quoted("datetime; datetime(3); datetime(6)", () -> date() + " " + time());
    quoted(
        "timestamp; timestamp(6)",
        () -> LocalDate.ofEpochDay(random.nextInt(2, 24_000)) + " " + time());
    String ring = "((0 0,%s 1,1 2,0 0))";
    for (String shape :
        List.of(
            "point(%s 1)",
            "linestring(0 0,%s 1)",
            "polygon" + ring,
            "multipoint(%s 1)",
            "multilinestring" + ring,
            "multipolygon(" + ring + ")",
            "geometrycollection(point(%s 1))")) {
      types.put(
          shape.substring(0, shape.indexOf('(')),
          () ->
              "st_geomfromtext('"
                  + shape.formatted(random.nextDouble())
                  + "', "
                  + rarely(0, 4326)
                  + ")");
    }
    types.put("geometry", types.get("polygon"));
  }

  private void quoted(String names, Supplier<Object> value) {
    for (String type : names.split("; ")) {
      types.put(type, () -> "'" + value.get() + "'");
    }
  }

  String rarely(Object usual, Object... extremes) {
    return (random.nextInt(5) == 0 ? extremes[random.nextInt(extremes.length)] : usual).toString();
  }

  private BigInteger unsigned(int bits) {
    return new BigInteger(
        rarely(new BigInteger(bits, random), 0, BigInteger.TWO.pow(bits).subtract(BigInteger.ONE)));
  }

  private BigInteger signed(int bits) {
    return unsigned(bits).subtract(BigInteger.TWO.pow(bits - 1));
  }

  private String hex(int bytes) {
    return unsigned(8 * bytes).setBit(8 * bytes).toString(16).substring(1);
  }

  private String text(String alphabet) {
    int[] letters = alphabet.codePoints().toArray();
    return random
        .ints(random.nextInt(12), 0, letters.length)
        .mapToObj(i -> Character.toString(letters[i]))
        .collect(Collectors.joining());
  }

  private String date() {
    return rarely(
        LocalDate.ofEpochDay(random.nextInt(-40_000, 40_000)),
        "0001-01-01",
        "1000-01-01",
        "9999-12-31");
  }

  private String time() {
    return DateTimeFormatter.ISO_LOCAL_TIME.format(
        LocalTime.ofNanoOfDay(random.nextLong(86_399_000_000L) * 1_000));
  }
}
