# docker build -t ukehi -f Dockerfile DIRECTORY, where DIRECTORY contains the archive ukehi-*.tar.gz
FROM docker.io/library/eclipse-temurin:25-jre
ADD ukehi-*.tar.gz /opt/
# "ukehi --version" makes the launcher write its cache for faster starts.
RUN ln -s /opt/ukehi-*/bin/ukehi /usr/local/bin/ukehi && ukehi --version && \
    useradd --system --uid 999 ukehi && install -d -o ukehi /var/lib/ukehi
USER ukehi
VOLUME /var/lib/ukehi
ENV UKEHI_DATA_DIR=/var/lib/ukehi
ENTRYPOINT ["ukehi"]
CMD ["node"]
