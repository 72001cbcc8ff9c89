import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/**
 * A row of cases.json. Rates are per second.
 *
 * @param errorRatio the share of attempts that fail during the fault
 * @param surge the factor on the rate during the fault
 * @param rateLimit the rate and burst of the server's token bucket, or 0 if it has none
 */
record Scenario(
        String name,
        int repeats,
        double rate,
        double durationSeconds,
        long serviceMillis,
        double faultFromSeconds,
        double faultUntilSeconds,
        double errorRatio,
        double surge,
        double rateLimit) {

    static List<Scenario> readAll(Path file) throws IOException {
        JsonNode rows = JsonNode.parser().parse(Files.readString(file));
        return rows.asArray().stream().map(Scenario::of).toList();
    }

    boolean hasFaultAt(double seconds) {
        return faultFromSeconds <= seconds && seconds < faultUntilSeconds;
    }

    private static Scenario of(JsonNode row) {
        return new Scenario(
                row.field("name").orElseThrow().asString(),
                (int) required(row, "repeats"),
                required(row, "rate"),
                required(row, "duration_s"),
                (long) required(row, "service_ms"),
                required(row, "fault_from_s"),
                required(row, "fault_until_s"),
                optional(row, "error_ratio", 0),
                optional(row, "surge", 1),
                optional(row, "rate_limit", 0));
    }

    private static double required(JsonNode row, String key) {
        JsonNode value = row.field(key).orElseThrow(() -> new IllegalArgumentException("A case lacks " + key));
        return Double.parseDouble(value.asNumber());
    }

    private static double optional(JsonNode row, String key, double otherwise) {
        return row.field(key).isPresent() ? required(row, key) : otherwise;
    }
}
