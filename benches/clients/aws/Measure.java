import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.core.util.VersionInfo;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Measures the retries of the AWS SDK for Java 2, and prints them as JSON.
 *
 * <p>The SDK backs off by sleeping, so this takes real time. All cases and repeats run at once.
 *
 * <pre>
 * mvn -q dependency:copy-dependencies -DoutputDirectory=target/jars    # -Dsdk=2.40.2 takes another version
 * javac -Xlint:all -Werror -cp 'target/jars/*' -d target *.java
 * java -cp 'target:target/jars/*' Measure cases.json aws_java_2026     # -Daws.retryMode=standard sets the mode
 * </pre>
 */
final class Measure {
    /** Has successes, errors and throttling, so that their code is compiled before the measurement. */
    private static final Scenario WARM_UP = new Scenario("warm_up", 1, 200, 10, 1, 5, 10, 0.2, 1, 150);

    private Measure() {}

    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 2) {
            System.err.println("Usage: Measure CASES_FILE PREFIX_OF_NAMES");
            System.exit(2);
        }
        System.setProperty("aws.disableEc2Metadata", "true");
        List<Scenario> scenarios = Scenario.readAll(Path.of(arguments[0]));
        printRetryMode();

        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            new Run(WARM_UP, 0).measure(threads);
            List<List<Future<Run.Result>>> started = new ArrayList<>();
            for (Scenario scenario : scenarios) {
                started.add(startRepeats(scenario, threads));
            }
            StringJoiner json = new StringJoiner(",\n", "{\n", "\n}");
            for (int index = 0; index < scenarios.size(); index++) {
                json.add(row(arguments[1] + "-" + scenarios.get(index).name(), started.get(index)));
            }
            System.out.println(json);
        } finally {
            threads.shutdownNow();
        }
    }

    private static void printRetryMode() {
        RetryMode mode = RetryMode.resolver().profileFile(() -> ProfileFile.aggregator().build()).resolve();
        int attempts = AwsRetryStrategy.forRetryMode(mode).maxAttempts();
        System.err.printf("SDK %s, retry mode %s, up to %d attempts%n", VersionInfo.SDK_VERSION, mode, attempts);
    }

    private static List<Future<Run.Result>> startRepeats(Scenario scenario, ExecutorService threads) {
        List<Future<Run.Result>> repeats = new ArrayList<>();
        for (int seed = 1; seed <= scenario.repeats(); seed++) {
            Run run = new Run(scenario, seed);
            repeats.add(threads.submit(() -> run.measure(threads)));
        }
        return repeats;
    }

    /** Waits for the repeats of a case, and formats them as a member of a JSON object. */
    private static String row(String name, List<Future<Run.Result>> repeats)
            throws InterruptedException, ExecutionException {
        List<Run.Result> results = new ArrayList<>();
        for (Future<Run.Result> repeat : repeats) {
            results.add(repeat.get());
        }
        double late = results.stream().mapToDouble(Run.Result::meanLateMillis).max().orElse(0);
        System.err.printf("%s: in the worst repeat, requests began %.1f ms late on average%n", name, late);
        return String.format(
                " \"%s\": {\"attempts\": %s, \"failed\": %s}",
                name, column(results, Run.Result::attempts), column(results, Run.Result::failed));
    }

    private static List<String> column(List<Run.Result> results, ToDoubleFunction<Run.Result> figure) {
        return results.stream()
                .map(result -> String.format(Locale.ROOT, "%.4f", figure.applyAsDouble(result)))
                .toList();
    }
}
