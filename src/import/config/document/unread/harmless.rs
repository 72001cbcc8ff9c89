//! Keys that have no effect on how a system behaves under load or in a failure, by format. Each is the end of a path;
//! see [`Node::dismiss`](super::Node::dismiss).

/// The variables of a container are judged where they are read, by `servers`.
pub(crate) const COMPOSE: &str = "image build platform pull_policy container_name hostname domainname labels annotations \
    environment env_file command entrypoint working_dir user group_add volumes volumes_from tmpfs configs secrets ports \
    expose networks network_mode links extra_hosts dns depends_on logging tty stdin_open init cap_add cap_drop privileged \
    read_only security_opt profiles extends develop restart healthcheck.test x-*";

/// Of any object of Kubernetes.
pub(crate) const METADATA: &str = "apiVersion kind status metadata.name metadata.namespace metadata.labels metadata.uid \
    metadata.creationTimestamp metadata.generation metadata.resourceVersion metadata.managedFields metadata.selfLink \
    metadata.ownerReferences metadata.generateName metadata.finalizers annotations.kubectl* annotations.deployment* \
    annotations.kompose* annotations.prometheus* annotations.meta* annotations.checksum* annotations.helm* \
    annotations.argocd* annotations.cert-manager*";

pub(crate) const WORKLOADS: &str = "spec.selector spec.serviceName revisionHistoryLimit serviceAccount serviceAccountName \
    automountServiceAccountToken securityContext imagePullSecrets imagePullPolicy volumes volumeMounts volumeClaimTemplates \
    containers.name containers.image containers.ports containers.env containers.envFrom containers.command containers.args \
    initContainers.name initContainers.image initContainers.env initContainers.command initContainers.args \
    initContainers.envFrom initContainers.ports initContainers.resources workingDir terminationMessagePath \
    terminationMessagePolicy dnsPolicy schedulerName enableServiceLinks httpGet tcpSocket readinessProbe.exec \
    readinessProbe.grpc livenessProbe.exec livenessProbe.grpc startupProbe.exec startupProbe.grpc \
    requests.memory ephemeral-storage spec.restartPolicy nodeName hostname tty stdin";

pub(crate) const SERVICES: &str = "spec.selector spec.ports spec.type clusterIP* ipFamil* externalIPs loadBalancerIP \
    loadBalancerSourceRanges allocateLoadBalancerNodePorts healthCheckNodePort";

pub(crate) const AUTOSCALERS: &str = "scaleTargetRef metrics.type target.type triggers.name pollingInterval cooldownPeriod \
    authenticationRef bootstrapServers consumerGroup host* protocol";

/// Istio, Gateway API and Ingresses.
pub(crate) const ROUTES: &str = "spec.hosts hostnames exportTo parentRefs name port ports group resolution addresses headers \
    corsPolicy rewrite redirect directResponse tls httpStatus grpcStatus ignoreUriCase subsets.labels httpHeaderName \
    httpCookie useSourceIp filters.type requestHeaderModifier responseHeaderModifier cors pathType urlRewrite \
    requestRedirect method.service method.type servicePort ingressClassName";

pub(crate) const ENVOY: &str = "admin node access_log tracing stats_sinks stats_config transport_socket tls_context stat_prefix \
    codec_type @type name listeners.address socket_address.protocol cluster_name domains dns_lookup_family clusters.type \
    generate_request_id request_headers_to_add response_headers_to_add request_headers_to_remove response_headers_to_remove \
    host_rewrite* auto_host_rewrite cors decorator redirect direct_response http_status grpc_status runtime_key \
    traffic_direction start_child_span use_remote_address transport_api_version track_remaining http_health_check tcp_health_check grpc_health_check \
    version_info endpoints.locality health_check_config concurrency_limit_exceeded_status";

pub(crate) const SPRING: &str = "logging management info springdoc swagger knife4j debug server.port server.address \
    server.servlet server.error server.ssl server.forward-headers-strategy tomcat.accesslog tomcat.mbeanregistry \
    tomcat.uri-encoding tomcat.basedir threads.min-spare eureka.client.service-url register-with-eureka fetch-registry \
    eureka.instance.hostname instance-id prefer-ip-address ip-address metadata-map status-page-url* health-check-url* server.context-path spring.application.name \
    spring.profiles spring.config.activate spring.main spring.banner spring.output spring.jackson spring.messages \
    spring.thymeleaf spring.freemarker spring.security spring.flyway spring.liquibase spring.sql spring.devtools \
    spring.zipkin spring.sleuth spring.h2 spring.boot.admin spring.autoconfigure spring.aop spring.jmx spring.docker \
    spring.servlet spring.web spring.mvc.pathmatch spring.mvc.servlet spring.mvc.view spring.mvc.static* spring.mvc.format \
    spring.jpa.hibernate spring.jpa.show-sql spring.jpa.database* spring.jpa.generate-ddl spring.jpa.defer* \
    hibernate.dialect hibernate.format_sql hibernate.show_sql hibernate.hbm2ddl hibernate.default_schema \
    config.uri config.server config.discovery config.enabled config.name config.label config.profile import-check \
    compatibility-verifier server-addr namespace file-extension  \
    virtual-host driver-class-name pool-name minimum-idle connection-test-query routes.id globalcors default-request-headers \
    register-health-indicator allow-health-indicator-to-fail event-consumer-buffer-size writable-stack-trace-enabled \
    subscribe-for-events logger-level lower-case-service-id server.compression missing-topics-fatal smtp.auth starttls \
    mail.debug transport.protocol spring.hateoas use_sql_comments generate_statistics datasource.platform override-system-properties";

pub(crate) const DOTNET: &str = "Logging Serilog NLog AllowedHosts ApplicationInsights OpenTelemetry Authentication Jwt* Cors \
    Swagger* OpenApi AzureAd ConnectionStrings Transforms UpstreamPathTemplate DownstreamScheme BaseUrl $schema";

pub(crate) const SERVERS: &str = "bind listen* port socket http http-socket module callable chdir uid gid user group pidfile \
    host require import reload* preload* proxy-headers forwarded-allow-ips root-path app-dir factory name \
    app hostname without-* capture-output error-log* no-access-log worker-tmp-dir wsgi* master vacuum die-on-term enable-threads config* ini \
    character-set* collation* default-authentication-plugin requirepass accesslog errorlog log* access* auth* admin_users java.security* file.encoding user.* \
    FROM CMD ENTRYPOINT ENV";

/// Its `listen` is no address, but the length of a queue.
pub(crate) const UWSGI: &str = "socket chmod-socket http http-socket module callable chdir uid gid pidfile wsgi* master vacuum \
    die-on-term enable-threads log*";

/// The names of directives of HAProxy and nginx, with `-` between their words.
pub(crate) const DIRECTIVES: &str = "log option-httplog option-tcplog option-dontlognull option-forwardfor stats daemon user \
    group chroot pidfile bind errorfile listen server_name access_log error_log log_format pid default_type charset \
    server_tokens proxy_set_header add_header proxy_redirect root index ssl_certificate ssl_certificate_key \
    try_files expires gzip_types ssl_protocols ssl_ciphers";

/// In any format: how the keys of credentials, descriptions and names end, without punctuation.
pub(crate) const ENDINGS: &str = "password passwd pwd passphrase secret token apikey accesskey secretkey privatekey \
    credentials username clientid description comment title summary displayname email database host hostname port \
    encoding charset locale timezone loglevel egd kubernetesioos kubernetesioarch sslredirect ipname ingressclass \
    httpprobers";

/// Annotations and an application's own keys are harmless, except for failure handling and for keys with these parts,
/// which direct traffic or scale pods.
pub(crate) const EXCEPT_TRAFFIC: &str = "istio.io linkerd.io consul.hashicorp kuma.io dapr.io ingress. nginx. haproxy. traefik. \
    konghq projectcontour autoscaling. topology ReverseProxy Routes Clusters GlobalConfiguration Kafka";

/// Kinds of objects in Kubernetes, and parts of the names of whole APIs.
pub(crate) const KINDS: &str = "Namespace ServiceAccount PersistentVolume PersistentVolumeClaim NetworkPolicy ResourceQuota \
    CustomResourceDefinition Gateway GatewayClass IngressClass ReferenceGrant PodSecurityPolicy APIService SealedSecret \
    ManagedCertificate ImageStream BuildConfig FrontendConfig Application ApplicationSet AppProject";
pub(crate) const API_GROUPS: &str = "rbac. storage.k8s admissionregistration. cert-manager monitoring. telemetry. security. secrets \
    skaffold tekton kind.x-k8s kpt.dev backstage integreatly";

/// Words in the names of files for builds, tests and documentation; their folders; and keys that only they have at the top.
pub(crate) const FILES: &str = "package lock composer tsconfig jsconfig launchsettings swagger openapi asyncapi schema postman \
    ci cloudbuild buildspec pipelines skaffold taskfile codecov renovate release mkdocs cypress jest karma angular nx gradle \
    maven nuget packages lombok sonar log4j log4j2 logback nlog messages realm dashboard tox logging telegraf helmfile";
pub(crate) const FOLDERS: &str =
    "wwwroot static i18n locales testdata fixtures dashboards grafana prometheus bicep";
pub(crate) const KEYS_OF_TOOLS: &str =
    "openapi swagger scrape_configs receivers panels devDependencies stages steps linters";

/// How the names of files in ConfigMaps end that are programs or data.
pub(crate) const SCRIPTS: &str = ".sh .sql .js .py .html";
