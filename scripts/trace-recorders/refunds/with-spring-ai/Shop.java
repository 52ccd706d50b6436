// Spring AI's ChatClient with a window of messages, a guardrail and a subagent. The option "stream" streams the answers.

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationFilter;
import io.micrometer.observation.ObservationRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.memory.ChatMemory;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.observation.ChatModelObservationContext;
import org.springframework.ai.content.Content;
import org.springframework.ai.observation.ObservabilityHelper;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.function.FunctionToolCallback;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import tools.jackson.databind.json.JsonMapper;

public class Shop {
  record Scenario(
      String chat,
      String user,
      String model,
      List<String> questions,
      Map<String, String> prompts,
      Map<Integer, String> orders,
      List<String> policies) {}

  record Order(int order) {}

  record Query(String query) {}

  record Task(String task) {}

  @EnableAutoConfiguration
  static class Tracing {
    /** Spring AI puts no texts on its spans. Langfuse's manual has users add them with such a filter. */
    @Bean
    ObservationFilter texts() {
      return context -> {
        if (!(context instanceof ChatModelObservationContext call)) return context;
        var prompts = call.getRequest().getInstructions().stream().map(Content::getText);
        var answers = Stream.ofNullable(call.getResponse()).flatMap(Shop::textsOf);
        return call.addHighCardinalityKeyValue(listed("gen_ai.prompt", prompts))
            .addHighCardinalityKeyValue(listed("gen_ai.completion", answers));
      };
    }

    static KeyValue listed(String name, Stream<String> texts) {
      return KeyValue.of(name, ObservabilityHelper.concatenateStrings(texts.toList()));
    }
  }

  final Scenario scenario;
  final boolean streams;
  final ChatClient judge;
  final ChatClient support;

  Shop(ApplicationContext spring, Scenario scenario, boolean streams) {
    this.scenario = scenario;
    this.streams = streams;
    Function<String, ChatClient.Builder> agent =
        name -> spring.getBean(ChatClient.Builder.class).defaultSystem(scenario.prompts().get(name));
    var search = tool("search_policy", Query.class, query -> String.join("\n", scenario.policies()));
    var expert = agent.apply("expert").defaultTools(search).build();
    var memory = MessageWindowChatMemory.builder().maxMessages(4).build();
    judge = agent.apply("judge").build();
    support =
        agent
            .apply("support")
            .defaultAdvisors(MessageChatMemoryAdvisor.builder(memory).build())
            .defaultTools(
                tool("find_order", Order.class, input -> scenario.orders().get(input.order())),
                tool("refund_order", Order.class, Shop::refund),
                tool("ask_expert", Task.class, input -> expert.prompt(input.task()).call().content()))
            .build();
  }

  /** The arguments are the path of scenario.json and the options. */
  public static void main(String[] args) {
    var scenario = JsonMapper.shared().readValue(Path.of(args[0]), Scenario.class);
    var properties =
        Map.<String, Object>of(
            "spring.application.name", "shop",
            "spring.reactor.context-propagation", "auto",
            "spring.ai.openai.base-url", System.getenv("OPENAI_BASE_URL"),
            "spring.ai.openai.api-key", System.getenv("OPENAI_API_KEY"),
            "spring.ai.openai.chat.model", scenario.model(),
            "spring.ai.tools.observations.include-content", true,
            "management.otlp.metrics.export.enabled", false,
            "management.tracing.sampling.probability", 1,
            "management.opentelemetry.tracing.export.otlp.endpoint",
                System.getenv("OTEL_EXPORTER_OTLP_ENDPOINT") + "/v1/traces");
    try (var spring = new SpringApplicationBuilder(Tracing.class).properties(properties).run()) {
      var shop = new Shop(spring, scenario, List.of(args).contains("stream"));
      shop.converse(spring.getBean(ObservationRegistry.class));
    }
    // A library's idle threads must not keep the program running.
    System.exit(0);
  }

  /** Asks each question, and goes on after a crash as a web server does. */
  void converse(ObservationRegistry registry) {
    for (var question : scenario.questions()) {
      log("question", question);
      var turn = Observation.createNotStarted("turn", registry).highCardinalityKeyValue("user.id", scenario.user());
      try {
        log("answer", turn.observe(() -> answer(question)));
      } catch (RuntimeException error) {
        System.err.println("The turn has crashed: " + error.getMessage());
        log("crash", error.toString());
      }
    }
  }

  String answer(String question) {
    judge.prompt(question).call().content();
    var request =
        support.prompt(question).advisors(advisor -> advisor.param(ChatMemory.CONVERSATION_ID, scenario.chat()));
    return streams ? lastAnswerIn(request.stream().chatResponse()) : request.call().content();
  }

  /** A stream also has the words that the model says before it calls a tool. */
  static String lastAnswerIn(Flux<ChatResponse> chunks) {
    var answers = chunks.bufferUntilChanged(chunk -> chunk.getMetadata().getId());
    return answers.blockLast().stream().flatMap(Shop::textsOf).collect(Collectors.joining());
  }

  static Stream<String> textsOf(ChatResponse response) {
    var texts = response.getResults().stream().map(result -> result.getOutput().getText());
    return texts.filter(text -> text != null && !text.isEmpty());
  }

  static String refund(Order order) {
    log("failed tool", "refund_order");
    throw new IllegalStateException("the gateway is down");
  }

  static <Input> ToolCallback tool(String name, Class<Input> input, Function<Input, String> run) {
    return FunctionToolCallback.builder(name, run).description(name).inputType(input).build();
  }

  static void log(String kind, String text) {
    var event = JsonMapper.shared().writeValueAsString(Map.of("kind", kind, "text", text));
    var request =
        HttpRequest.newBuilder(URI.create(System.getenv("RUN_LOG_URL")))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(event))
            .build();
    HttpClient.newHttpClient().sendAsync(request, HttpResponse.BodyHandlers.discarding()).join();
  }
}
