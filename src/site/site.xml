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
        <head><![CDATA[<script src="js/search-index.js" defer></script><script src="js/manual.js" defer></script>]]></head>
        <menu name="Start">
            <item name="Manual" href="index.html"/>
            <item name="Concepts" href="concepts.html"/>
            <item name="Tutorial" href="tutorial.html"/>
            <item name="Compare" href="compare.html"/>
        </menu>
        <menu name="Write a state machine">
            <item name="Typed machines" href="typed.html"/>
            <item name="Tables" href="tables.html"/>
            <item name="A ledger on buffers" href="ledger.html"/>
            <item name="Order book" href="order-book.html"/>
            <item name="Test your state machine" href="test-your-machine.html"/>
            <item name="Changing your state machine" href="changing.html"/>
        </menu>
        <menu name="Run it in your program">
            <item name="Embedding" href="embedding.html"/>
            <item name="Spring Boot" href="spring-boot.html"/>
            <item name="Partitioning" href="partitioning.html"/>
        </menu>
        <menu name="Use a cluster">
            <item name="Client" href="client.html"/>
            <item name="IPC" href="ipc.html"/>
            <item name="Exactly once" href="exactly-once.html"/>
            <item name="The key-value store" href="store.html"/>
            <item name="Read models" href="read-models.html"/>
            <item name="Fencing" href="fencing.html"/>
        </menu>
        <menu name="Move from Aeron Cluster">
            <item name="Coming from Aeron Cluster" href="aeron-cluster.html"/>
            <item name="Check a service of Aeron Cluster" href="bridge-check.html"/>
        </menu>
        <menu name="Set up a cluster">
            <item name="Sizing" href="sizing.html"/>
            <item name="Platforms" href="platforms.html"/>
            <item name="Measure" href="measure.html"/>
            <item name="Deployment" href="deploy.html"/>
            <item name="Security" href="security.html"/>
            <item name="Members far apart" href="far-apart.html"/>
        </menu>
        <menu name="Operate">
            <item name="Monitoring" href="monitoring.html"/>
            <item name="Membership" href="membership.html"/>
            <item name="Backup" href="backup.html"/>
            <item name="Upgrade" href="upgrade.html"/>
            <item name="Damage" href="damage.html"/>
            <item name="Troubleshooting" href="troubleshooting.html"/>
        </menu>
        <menu name="Reference">
            <item name="Javadoc" href="apidocs/index.html"/>
            <item name="Configuration" href="configuration.html"/>
            <item name="Commands" href="commands.html"/>
            <item name="Log tools" href="wal-tools.html"/>
            <item name="Performance" href="performance.html"/>
        </menu>
        <menu name="Formats">
            <item name="Record format" href="record-format.html"/>
            <item name="Protocol" href="protocol.html"/>
            <item name="Messages" href="messages.html"/>
            <item name="Log format" href="wal-format.html"/>
            <item name="Snapshot format" href="snapshot-format.html"/>
        </menu>
        <menu name="Internals">
            <item name="Contributing" href="contributing.html"/>
            <item name="Architecture" href="architecture.html"/>
            <item name="Decisions" href="decisions.html"/>
            <item name="Simulator" href="simulator.html"/>
            <item name="Tests" href="testing.html"/>
        </menu>
    </body>
</site>
