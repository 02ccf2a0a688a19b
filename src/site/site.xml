<?xml version="1.0" encoding="UTF-8"?>
<site xmlns="http://maven.apache.org/SITE/2.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
      xsi:schemaLocation="http://maven.apache.org/SITE/2.0.0 https://maven.apache.org/xsd/site-2.0.0.xsd"
      name="Ukehi">
    <skin>
        <groupId>org.apache.maven.skins</groupId>
        <artifactId>maven-fluido-skin</artifactId>
        <version>2.1.0</version>
    </skin>
    <custom>
        <fluidoSkin>
            <skipGenerationDate>true</skipGenerationDate>
        </fluidoSkin>
    </custom>
    <publishDate position="none"/>
    <version position="none"/>
    <body>
        <head><![CDATA[<script src="$relativePath/js/search-index.js" defer></script><script src="$relativePath/js/manual.js" defer></script>]]></head>
        <menu name="Start">
            <item name="Manual" href="index.html"/>
            <item name="Concepts" href="concepts.html"/>
            <item name="Tutorial" href="tutorial.html"/>
        </menu>
        <menu name="Write a state machine">
            <item name="Typed state machines" href="typed.html"/>
            <item name="State machines on buffers" href="buffers.html"/>
            <item name="Test your state machine" href="test-your-machine.html"/>
            <item name="Changing your state machine" href="changing.html"/>
            <item name="Embedding" href="embedding.html"/>
            <item name="Spring Boot" href="spring-boot.html"/>
        </menu>
        <menu name="Use a cluster">
            <item name="Client" href="client.html"/>
            <item name="IPC" href="ipc.html"/>
            <item name="Exactly once" href="exactly-once.html"/>
            <item name="Read models" href="read-models.html"/>
            <item name="The key-value store" href="store.html"/>
            <item name="Coming from Aeron Cluster" href="aeron-cluster.html"/>
        </menu>
        <menu name="Operate a cluster">
            <item name="Deployment" href="deploy.html"/>
            <item name="Security" href="security.html"/>
            <item name="Monitoring" href="monitoring.html"/>
            <item name="Membership and partitioning" href="membership.html"/>
            <item name="Backup and restore" href="backup.html"/>
            <item name="Upgrade" href="upgrade.html"/>
            <item name="Recovery" href="recovery.html"/>
            <item name="Performance" href="performance.html"/>
            <item name="Tuning" href="tuning.html"/>
        </menu>
        <menu name="Reference">
            <item name="Javadoc" href="apidocs/index.html"/>
            <item name="Settings" href="reference/settings.html"/>
            <item name="Commands" href="reference/commands.html"/>
            <item name="Metrics" href="reference/metrics.html"/>
            <item name="Limits" href="reference/limits.html"/>
        </menu>
        <menu name="Internals">
            <item name="Contributing" href="internals/contributing.html"/>
            <item name="Architecture" href="internals/architecture.html"/>
            <item name="Decisions" href="internals/decisions.html"/>
            <item name="Benchmarks" href="internals/benchmarks.html"/>
            <item name="The protocol" href="internals/protocol.html"/>
            <item name="Messages" href="internals/messages.html"/>
            <item name="File formats" href="internals/formats.html"/>
        </menu>
    </body>
</site>
