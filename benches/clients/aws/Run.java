import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** One repeat of a scenario, with its own client and therefore its own retry quota. */
final class Run {
    private static final double NANOS_PER_SECOND = 1e9;

    /**
     * @param attempts the attempts per request
     * @param failed the share of requests that fail
     * @param meanLateMillis how long after its scheduled time a request began, on average
     */
    record Result(double attempts, double failed, double meanLateMillis) {}

    private record Outcome(boolean failed, double lateSeconds) {}

    private final Scenario scenario;
    private final SplittableRandom arrivals;
    private final MockServer server;
    private final SqsClient client;
    private volatile long startNanos;

    Run(Scenario scenario, long seed) {
        this.scenario = scenario;
        arrivals = new SplittableRandom(seed);
        server = new MockServer(scenario, this::elapsedSeconds, arrivals.split());
        // With all of these given, the SDK has nothing to look up in files or at a metadata service.
        client = SqsClient.builder()
                .httpClient(server)
                .region(Region.US_EAST_1)
                .endpointOverride(URI.create("https://sqs.invalid"))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("dummy", "dummy")))
                .overrideConfiguration(settings -> settings.defaultProfileFile(ProfileFile.aggregator().build()))
                .build();
    }

    /** Sends requests at Poisson times, each on a thread of the pool, and waits for all of them. */
    Result measure(ExecutorService threads) throws InterruptedException, ExecutionException {
        startNanos = System.nanoTime();
        List<Future<Outcome>> requests = new ArrayList<>();
        for (double next = arrivalAfter(0); next < scenario.durationSeconds(); next = arrivalAfter(next)) {
            double due = next;
            TimeUnit.NANOSECONDS.sleep((long) ((due - elapsedSeconds()) * NANOS_PER_SECOND));
            requests.add(threads.submit(() -> send(due)));
        }
        double failures = 0;
        double lateSeconds = 0;
        for (Future<Outcome> request : requests) {
            Outcome outcome = request.get();
            failures += outcome.failed() ? 1 : 0;
            lateSeconds += outcome.lateSeconds();
        }
        client.close();
        double issued = requests.size();
        return new Result(server.attempts() / issued, failures / issued, 1000 * lateSeconds / issued);
    }

    private double arrivalAfter(double seconds) {
        double rate = scenario.rate() * (scenario.hasFaultAt(seconds) ? scenario.surge() : 1);
        return seconds + arrivals.nextExponential() / rate;
    }

    private Outcome send(double due) {
        double lateSeconds = elapsedSeconds() - due;
        try {
            client.listQueues();
            return new Outcome(false, lateSeconds);
        } catch (SqsException errorResponse) {
            // Any other exception is a bug of this driver, and ends the measurement.
            return new Outcome(true, lateSeconds);
        }
    }

    private double elapsedSeconds() {
        return (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
    }
}
